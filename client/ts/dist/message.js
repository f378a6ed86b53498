import { ChatError } from "./errors.js";
import { bytesOf, frameBytes } from "./socket.js";
const textBytes = 400 * 1024;
const textRunes = 99_999;
const frameSlack = 1024; // what a frame has besides the text
/** Refuses what no node would take, before it gets a place in the outbox. */
export function checkMessage({ conv, to, text, attachments, forward }) {
    const refuse = (code, why) => {
        throw new ChatError(code, why);
    };
    if (!conv === !to)
        refuse("invalid", "set exactly one of conv (a conversation ID) and to (a user ID)");
    if (typeof text !== "string" || (text === "" && !attachments?.length && !forward))
        refuse("invalid", "the message text is empty");
    if (/\p{Surrogate}/u.test(text))
        refuse("invalid_utf8", "the message text is not valid Unicode: it contains an unpaired surrogate");
    const runes = text.length <= textRunes ? 0 : [...text].length;
    if (runes > textRunes || bytesOf(text, textBytes) > textBytes) {
        refuse("too_large", `the message is too long (limit: ${textRunes} characters or ${textBytes} bytes)`);
    }
    if (bytesOf(JSON.stringify(text), frameBytes) + frameSlack > frameBytes) {
        refuse("too_large", "the message is too long: as JSON it exceeds the size limit of 512 KiB");
    }
}
export function structureOf({ type, title }) {
    if ((type !== "message" && type !== "edit") || !title)
        return {};
    try {
        return JSON.parse(title) ?? {};
    }
    catch {
        return {}; // a later version writes something else there
    }
}
/** The message that began the thread which an entry answers in; 0 when it answers nothing. */
export function threadOf(entry) {
    if (entry.type !== "message" || !entry.target)
        return 0;
    return structureOf(entry).thread || entry.target;
}
/** The id of the conversation that user's message goes to. */
export function conversationOf({ conv, to }, user) {
    return conv ?? directID(user, to ?? "");
}
/** Whether an id is that of a private conversation, which only its members can read. */
export const isPrivate = (conv) => String(conv).startsWith("d~~");
/** The id of the private conversation of two users. */
export const privateID = (a, b) => `d~${directID(a, b).slice(1)}`;
/** The id of the direct conversation of two users. */
export function directID(a, b) {
    return a < b ? `d~${a}~${b}` : `d~${b}~${a}`;
}
