import type { Client } from "../client.js";
/** The news from another tab. */
export interface TabMessage {
    /** The key of a draft that it has stored. */
    draft?: string;
    /** It has deleted the user's drafts. */
    forgotten?: boolean;
    signedOut?: boolean;
}
/** The connection to the other tabs. It does not receive its own messages. */
export interface Tabs {
    post(message: TabMessage): void;
    close(this: void): void;
}
/** Opens a connection to the tabs that have the client's user. Outside a browser, it does nothing. */
export declare function openTabs(client: Client, take?: (message: TabMessage) => void): Tabs;
/** Sends one message to the tabs that have the client's user. */
export declare function tellTabs(client: Client, message: TabMessage): void;
