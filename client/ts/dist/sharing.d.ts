import type { Client } from "./client.js";
import type { Ack, LinkPreview, Reactors } from "./protocol.js";
/**
 * Lists the users who reacted to a message, optionally only with the emoji `text`.
 */
export declare function whoReacted(client: Client, conv: string, target: number, options?: {
    text?: string;
    limit?: number;
    before?: string;
}): Promise<Reactors>;
/**
 * Returns the link preview for a URL. The result has no `title` if no preview is available. Requires the server feature
 * `previews`.
 */
export declare function previewLink(client: Client, url: string): Promise<LinkPreview>;
/** Removes the link preview from one of the user's messages. */
export declare function dropPreview(client: Client, conv: string, target: number): Promise<Ack>;
/**
 * Returns the first link in a text that is eligible for a preview, ignoring links in Markdown code. Use it for
 * `Message.preview`.
 */
export declare function firstLink(text: string): string | undefined;
