// The display names of conversations and authors.
import { useFormat } from "./config.js";
import { useChat, usePerson } from "./hooks.js";

/** Returns the other user of a direct conversation, or "" for any other kind. */
export function partnerOf(conv: string, self: string): string {
  const users = conv.startsWith("d~") ? conv.split("~").slice(-2) : [];
  return users.includes(self) ? (users.find((user) => user !== self) ?? self) : "";
}

/** Returns the name of a conversation. A direct conversation has the name of the other user. */
export function useTitle(conv: string, title: string | undefined): string {
  const { name } = usePerson(partnerOf(conv, useChat().user));
  return name || title || conv;
}

/** Returns a user's display name, or "You". */
export function useAuthor(user: string): string {
  const [chat, format, { name }] = [useChat(), useFormat(), usePerson(user)];
  return user === chat.user ? format.text("you") : name;
}
