import { html } from "../ui/view.js";
import { plain } from "../messages/markdown.js";

/** The topic of a conversation, with its links. @param {{text: string}} props */
export const Topic = ({ text }) => html`<div class="topic soft" title=${text}><div dir="auto">${plain(text, () => [], false)}</div></div>`;
