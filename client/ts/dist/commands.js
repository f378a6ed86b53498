// The commands of bots. chat/command.go has the same rule for Go.
import { structureOf } from "./message.js";
/** Returns the command that a message such as "@deploybot /deploy staging" runs, if it does. */
export function commandOf(message) {
    const [, bot = "", name = "", text = ""] = /^@(\S+) +\/([a-z][a-z0-9_-]*)([ \t\n\f\r].*)?$/s.exec(message.text ?? "") ?? [];
    const { mentions, replaced } = structureOf(message); // an edit runs nothing
    return message.type === "message" && !replaced && mentions?.includes(bot) ? { bot, name, text: text.trim() } : undefined;
}
/** Replaces the commands that clients suggest for the caller, who must be a bot. */
export async function setCommands(caller, commands) {
    await caller.http("PUT", "/v1/profile/commands", { commands });
}
