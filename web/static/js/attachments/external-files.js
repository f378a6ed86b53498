import { html } from "../ui/view.js";
import { printable } from "../../sdk/names.js";
import { formatSize } from "../lib/file-size.js";
import { Icon } from "../ui/icons.js";

/** @import { Attachment } from "../../sdk/index.js" */

/** A file that is kept elsewhere. The page opens none by itself. @param {Attachment} attachment */
function elsewhere({ name, url = "", size, alt }) {
  const about = [size && formatSize(size), alt].filter(Boolean).join(" · ");
  const text = html`<${Icon} name="file" />
    <span class="grow"><b dir="auto">${printable(name)}</b>${about && html`<small class="soft" dir="auto">${about}</small>`}</span>`;
  if (!/^https?:/i.test(url)) return html`<li><span>${text}</span></li>`;
  return html`<li><a href=${url} target="_blank" rel="noopener noreferrer">${text}</a></li>`;
}

/** @param {{files: Attachment[]}} props */
export const ExternalFiles = ({ files }) => html`<ul class="files">${files.map(elsewhere)}</ul>`;
