import type { Sealer } from "./sealer.js";
import type { Write } from "./socket.js";
import { Subscription, type SubscribeOptions } from "./subscription.js";
/**
 * The subscriptions of a client. The server has one subscription per conversation, which must cover all that share it. Each of them
 * ignores the entries that it has seen.
 */
export declare class Subscriptions {
    private readonly write;
    private readonly changed;
    private readonly sealer;
    readonly all: Set<Subscription>;
    constructor(write: Write, changed: (gap: boolean) => void, sealer: () => Promise<Sealer>);
    of(conv: string): Subscription[];
    /** Creates a subscription, without opening it. */
    add(conv: string, options: SubscribeOptions): Subscription;
}
