/** The errors that a leader may return only because it is out of date. */
const outdated = ["not_found", "forbidden", "invalid"];
/**
 * Reads from the leader without a quorum round, and again linearizably if the leader refuses or its result is not `current`. Use it where the
 * result cannot change, or where a subscription, whose first read is linearizable, delivers whatever the result lacks.
 */
export async function fromLeader(read, current = () => true) {
    try {
        const result = await read("leader");
        if (current(result))
            return result;
    }
    catch (error) {
        if (!outdated.includes(error.code))
            throw error;
    }
    return read();
}
/**
 * Like {@link fromLeader}, but first asks the nearest replica, which usually saves a request between nodes. `current` must recognize every
 * result that is too old.
 */
export async function fromReplica(read, current) {
    try {
        const result = await read("stale");
        if (current(result))
            return result;
    }
    catch (error) {
        if (error.code === "timeout")
            throw error; // the client may be offline
    }
    return fromLeader(read, current);
}
