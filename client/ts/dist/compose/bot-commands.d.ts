import type { Command, Profile } from "../people.js";
import { type Membership } from "./audience.js";
/** A command of one of a conversation's bots. */
export interface BotCommand extends Command {
    bot: string;
    /** The beginning of the message that runs it. It shows the user that they are writing an ordinary message, which everyone sees. */
    text: string;
}
/** Returns the users who may be bots of a conversation. */
export declare const possibleBots: (conv: string, known: Membership) => string[];
/** Returns the commands of those users, as far as their profiles are known. */
export declare const botCommands: (users: readonly string[], profileOf: (user: string) => Partial<Profile> | undefined) => BotCommand[];
/** Returns the name of a command that is being typed before the caret, if any. */
export declare function begunCommand(text: string, caret: number): {
    from: number;
    to: number;
    query: string;
} | undefined;
/** Turns a text such as "/deploy staging" into a message to the bot, if exactly one has that command. */
export declare function addressCommand(text: string, commands: readonly BotCommand[]): string | undefined;
