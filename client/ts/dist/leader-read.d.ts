import type { Level } from "./protocol.js";
/**
 * Reads from the leader without a quorum round, and again linearizably if the leader refuses or its result is not `current`. Use it where the
 * result cannot change, or where a subscription, whose first read is linearizable, delivers whatever the result lacks.
 */
export declare function fromLeader<T>(read: (level?: Level) => Promise<T>, current?: (result: T) => boolean): Promise<T>;
/**
 * Like {@link fromLeader}, but first asks the nearest replica, which usually saves a request between nodes. `current` must recognize every
 * result that is too old.
 */
export declare function fromReplica<T>(read: (level?: Level) => Promise<T>, current: (result: T) => boolean): Promise<T>;
