import { newID } from "./ids.js";
/**
 * Lists the users who reacted to a message, optionally only with the emoji `text`. Requires the server feature
 * `reactions`.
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
/** Removes the link preview from one of the user's messages. Requires the server feature `drop_preview`. */
export function dropPreview(client, conv, target) {
    return client.request({ type: "drop_preview", conv, id: newID(), target });
}
// Also matches Markdown code, so that links inside code are skipped.
const codeOrLink = /```.*?```|`[^`\n]*`|\bhttps?:\/\/[^\s<>"`\p{So}、。，！？）」]+/gsu;
const webAddress = /^https?:\/\/[^/?#@:\\][^/?#@\\]*([/?#][^\\]*)?$/;
const linkMax = 2048;
const countOf = (text, sign) => text.split(sign).length;
/**
 * Returns the first link in a text that is eligible for a preview, ignoring links in Markdown code. Use it for
 * `Message.preview`.
 */
export function firstLink(text) {
    for (let [link] of text.matchAll(codeOrLink)) {
        if (link.length > linkMax)
            continue;
        for (let was = ""; link !== was;) {
            was = link;
            link = link.replace(/[.,:;!?'*]$/, "");
            if (countOf(link, ")") > countOf(link, "("))
                link = link.replace(/\)$/, "");
        }
        if (webAddress.test(link))
            return link;
    }
    return undefined;
}
