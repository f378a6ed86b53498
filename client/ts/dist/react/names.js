// The display names of conversations and authors.
import { useFormat } from "./config.js";
import { useChat, usePerson } from "./hooks.js";
/** Returns the other user of a direct conversation, or "" for any other kind. */
export function partnerOf(conv, self) {
    const users = conv.startsWith("d~") ? conv.split("~").slice(-2) : [];
    return users.includes(self) ? (users.find((user) => user !== self) ?? self) : "";
}
/** Returns the name of a conversation. A direct conversation has the name of the other user. */
export function useTitle(conv, title) {
    const { name } = usePerson(partnerOf(conv, useChat().user));
    return name || title || conv;
}
/** Returns a user's display name, or "You". */
export function useAuthor(user) {
    const [chat, format, { name }] = [useChat(), useFormat(), usePerson(user)];
    return user === chat.user ? format.text("you") : name;
}
