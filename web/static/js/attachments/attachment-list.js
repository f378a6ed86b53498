// The attachments of a message. Stored files are rendered by index.js, which is loaded on demand.
import { html } from "../ui/view.js";
import { lazy } from "../ui/lazy.js";

export const Attachments = lazy(() => import("./index.js"));
const ExternalFiles = lazy(() => import("./external-files.js"), "ExternalFiles", "idle");

/** Gives the model its `files`: once the service says that it keeps files, or a message has one. Never throws. */
export const loadFiles = (model) => Attachments.load().then(({ startFiles }) => startFiles(model), () => {});

export function AttachmentList({ item, files, room: { model, conv } }) {
  const kept = model.files ? files.filter(({ file }) => file) : [];
  const others = files.filter((file) => !kept.includes(file));
  return [
    kept.length > 0 && html`<${Attachments} part="Media" store=${model.files} conv=${conv} item=${item} files=${kept} />`,
    others.length > 0 && html`<${ExternalFiles} files=${others} />`,
  ];
}
