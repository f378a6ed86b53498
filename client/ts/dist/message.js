import { ChatError } from "./errors.js";
import { bytesOf, frameBytes } from "./socket.js";
const textBytes = 400 * 1024;
export const textRunes = 99_999;
const frameSlack = 1024; // maximum size of a send frame, excluding the text
/** Throws for a message that any node would reject, before it is added to the outbox. */
export function checkMessage({ conv, to, text, attachments, files, uploads, forward, data, more }) {
    const refuse = (code, why) => {
        throw new ChatError(code, why);
    };
    if (!conv === !to)
        refuse("invalid", "set exactly one of conv (a conversation ID) and to (a user ID)");
    const attaches = attachments?.length || files?.length || uploads?.length || forward || more;
    if (typeof text !== "string" || (text === "" && !attaches))
        refuse("invalid", "the message text is empty");
    if (/\p{Surrogate}/u.test(text))
        refuse("invalid_utf8", "the message text is not valid Unicode: it contains an unpaired surrogate");
    const runes = text.length <= textRunes ? 0 : [...text].length;
    if (runes > textRunes || bytesOf(text, textBytes) > textBytes) {
        refuse("too_large", `the message is too long (limit: ${textRunes} characters or ${textBytes} bytes)`);
    }
    if (bytesOf(JSON.stringify([text, data]), frameBytes) + frameSlack > frameBytes) {
        refuse("too_large", "the message is too long: as JSON it exceeds the size limit of 512 KiB");
    }
}
/** Parses the metadata of a message or edit from its `title` field. Returns an empty object for other entries. */
export function structureOf({ type, title }) {
    if ((type !== "message" && type !== "edit") || !title)
        return {};
    try {
        return JSON.parse(title) ?? {};
    }
    catch {
        return {}; // ignore metadata that this version cannot parse
    }
}
/** Returns whether an entry was imported from another chat system. It is history even if it arrives live: do not notify or reply. */
export const isImported = (entry) => entry.device === "!import";
/** Returns the time to display for a message. It is the entry's `time`, unless an import appended the message after newer entries. */
export const writtenAt = (entry) => (isImported(entry) && structureOf(entry).original_time) || entry.time;
/** Returns the first message of the thread that an entry replies in, or 0 if the entry is not a reply. */
export function threadOf(entry) {
    if (entry.type !== "message" || !entry.target)
        return 0;
    return structureOf(entry).thread || entry.target;
}
/** Returns the ID of the conversation that a message from `user` goes to. */
export function conversationOf({ conv, to }, user) {
    return conv ?? directID(user, to ?? "");
}
/** Returns whether `conv` is the ID of a private (end-to-end encrypted) conversation. */
export const isPrivate = (conv) => String(conv).startsWith("d~~");
/** Returns the ID of the private (end-to-end encrypted) direct conversation between two users, given in either order. */
export const privateID = (a, b) => `d~${directID(a, b).slice(1)}`;
/** Returns the ID of the unencrypted direct conversation between two users, given in either order. */
export function directID(a, b) {
    return a < b ? `d~${a}~${b}` : `d~${b}~${a}`;
}
/** Returns whether an unsent message appears outside its thread. A failed one does, because the user may never open the thread again. */
export const showsOutside = ({ only, state }) => !only || state === "failed";
