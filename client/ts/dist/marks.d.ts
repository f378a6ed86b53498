import type { Mark } from "./protocol.js";
/** Batches the user's read positions, and sends them at most once per second. */
export declare class Marks {
    private readonly ask;
    private waiting;
    private timer;
    private last;
    private readonly unanswered;
    constructor(ask: (marks: Mark[]) => Promise<unknown>);
    add(mark: Mark): void;
    /** Sends the batch immediately, for example before the page is hidden. */
    flush(): void;
    /** Sends the batch immediately, and waits until the server has stored all read positions. */
    stored(): Promise<void>;
}
