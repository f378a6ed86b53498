import type { Command } from "./people.js";
import type { Entry } from "./protocol.js";
import type { Session } from "./session.js";
/** Returns the command that a message such as "@deploybot /deploy staging" runs, if it does. */
export declare function commandOf(message: Entry): {
    bot: string;
    name: string;
    text: string;
} | undefined;
/** Replaces the commands that clients suggest for the caller, who must be a bot. */
export declare function setCommands(caller: Pick<Session, "http">, commands: Command[]): Promise<void>;
