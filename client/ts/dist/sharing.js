import { newID } from "./ids.js";
import { parseInline } from "./markdown.js";
/**
 * Lists the users who reacted to a message, optionally only with the emoji `text`.
 */
export function whoReacted(client, conv, target, options = {}) {
    return client.request({ type: "reactions", conv, target, ...options });
}
/**
 * Returns the link preview for a URL. The result has no `title` if no preview is available. Requires the server feature
 * `previews`.
 */
export function previewLink(client, url) {
    return client.request({ type: "preview", url });
}
/** Removes the link preview from one of the user's messages. */
export function dropPreview(client, conv, target) {
    return client.request({ type: "drop_preview", conv, id: newID(), target });
}
const webAddress = /^https?:\/\/[^/?#@:\\][^/?#@\\]*([/?#][^\\]*)?$/;
const linkMax = 2048;
/**
 * Returns the first link in a text that is eligible for a preview, ignoring links in Markdown code. Use it for
 * `Message.preview`.
 */
export function firstLink(text) {
    for (const { kind, from, end, to } of parseInline(text)) {
        const link = kind === "url" ? text.slice(from, to) : kind === "link" ? text.slice(end + 2, to - 1) : "";
        if (link.length <= linkMax && webAddress.test(link))
            return link;
    }
    return undefined;
}
