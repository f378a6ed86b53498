// The commands to offer while the user types a slash.
import { pairOf } from "../names.js";
import type { Command, Profile } from "../people.js";
import { rosterOf, type Membership } from "./audience.js";

/** A command of one of a conversation's bots. */
export interface BotCommand extends Command {
  bot: string;
  /** The beginning of the message that runs it. It shows the user that they are writing an ordinary message, which everyone sees. */
  text: string;
}

/** Returns the users who may be bots of a conversation. */
export const possibleBots = (conv: string, known: Membership): string[] => pairOf(conv) ?? [...rosterOf(known).members];

/** Returns the commands of those users, as far as their profiles are known. */
export const botCommands = (users: readonly string[], profileOf: (user: string) => Partial<Profile> | undefined): BotCommand[] =>
  users.flatMap((bot) => {
    const { commands = [], disabled } = profileOf(bot) ?? {};
    return disabled ? [] : commands.map((command) => ({ ...command, bot, text: `@${bot} /${command.name} ` }));
  });

/** Returns the name of a command that is being typed before the caret, if any. */
export function begunCommand(text: string, caret: number): { from: number; to: number; query: string } | undefined {
  const typed = /^\s*[/／]([\p{L}\d_-]*)(?!\S)/u.exec(text);
  return typed?.[0].length === caret ? { from: 0, to: caret, query: typed[1]!.toLowerCase() } : undefined;
}

/** Turns a text such as "/deploy staging" into a message to the bot, if exactly one has that command. */
export function addressCommand(text: string, commands: readonly BotCommand[]): string | undefined {
  const [typed, name = ""] = /^\s*[/／](\S+)[ \t]*/.exec(text) ?? [""];
  const [command, second] = commands.filter((one) => one.name === name.toLowerCase());
  return command && !second ? command.text + text.slice(typed.length) : undefined;
}
