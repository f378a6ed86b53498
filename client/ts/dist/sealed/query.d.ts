import type { Entry, Hit } from "../protocol.js";
export type Marks = NonNullable<Hit["marks"]>;
interface Syntax {
    mentions?: boolean;
    prefix?: boolean;
    languages?: string;
}
export declare const searchable: (message: Entry) => string;
/** A parsed query, whose dates `resolveDates` has converted to timestamps. The constructor throws if it is malformed. */
export declare class Terms {
    private readonly syntax;
    private readonly user;
    private readonly phrases;
    private readonly senders;
    private readonly places;
    private readonly filters;
    private inflected;
    constructor(text: string, syntax: Syntax, user: string);
    /** Whether the in: operators admit a conversation. */
    covers(conv: string, title?: string): boolean;
    /** Returns the match positions in a message's searchable text, or undefined if the message does not match. */
    match(message: Entry): Marks | undefined;
    private add;
    private addPhrase;
    private addDate;
    private addFilter;
}
export {};
