import { html } from "../ui/view.js";
import { findChannels } from "../../sdk/channels.js";
import { addressOf } from "../shell/links.js";
import { Namesake } from "./namesake.js";

/**
 * Shows a {@link Namesake} in a dialog that names a conversation. `except` is the conversation that is being renamed.
 * @param {{model: import("../state/model.js").Model, title: string, except?: string, go: (address: string) => void, onClose: () => void}} props
 */
export function NameHint({ model, title, except, go, onClose }) {
  /** @type {import("./namesake.js").Search} */
  const search = async (text, options) =>
    model.has(options.archived ? "archived_channels" : "channels") ? findChannels(model.session, text, options) : { channels: [] };
  const open = (conv) => {
    onClose();
    go(addressOf(conv));
  };
  return html`<${Namesake} search=${search} title=${title} except=${except} onOpen=${open} />`;
}
