// Ringing is state: every device derives it from the conversation list, so it stops everywhere when the user answers or declines anywhere.
import { doNotDisturb } from "../availability.js";
import { isDismissed } from "../notify.js";
import { tell } from "../retry.js";
import { inboxOf } from "../state/inbox.js";
const availabilityWithin = 3000; // ms
/** Returns whether a user has a seat in a call, on any device. */
export const isSeated = (call, user) => call.seats.some((seat) => seat.user === user);
/** Returns whether a conversation's call rings for a user at the server's time `now`, unless they have do not disturb on. */
export function ringsFor(row, user, now) {
    const { call } = row;
    if (!call || now >= (call.ring_until ?? 0))
        return false;
    const responded = isSeated(call, user) || !!call.declined?.includes(user);
    const unwanted = isDismissed(row) || !!row.blocked || (row.muted_until ?? 0) > now;
    return !responded && !unwanted;
}
/** If the setting cannot be read, the call rings: missing a call is worse than hearing one. */
async function mayDisturb(client) {
    const briefly = { http: (method, path) => client.http(method, path, undefined, { timeout: availabilityWithin }) };
    return doNotDisturb(briefly).then(({ active }) => !active, () => true);
}
const keyOf = ({ conv, call }) => `${conv} ${call.id}`;
/**
 * Calls `listener` with the calls that ring for the user, oldest first, whenever they change. Returns a function that stops it.
 *
 * A call rings until its deadline, or until the user answers or declines on any device. It does not ring in a muted or blocked conversation,
 * or if the user has do not disturb on.
 */
export function watchIncomingCalls(client, listener) {
    const inbox = inboxOf(client);
    const allowed = new Map(); // by call; false while do not disturb is being read
    let reported = "";
    let deadline;
    let stopped = false;
    const checkAvailability = async (key) => {
        allowed.set(key, false);
        if (!(await mayDisturb(client)) || !allowed.has(key))
            return;
        allowed.set(key, true);
        update();
    };
    const update = () => {
        if (stopped)
            return;
        const { status, rows } = inbox.getSnapshot();
        const now = client.now();
        // A cached or outdated row may show a call that has ended since.
        const current = status === "live" && client.state.phase === "online";
        const candidates = current ? rows.filter((row) => ringsFor(row, client.user, now)).map(({ conv, call }) => ({ conv, call: call })) : [];
        const keys = candidates.map(keyOf);
        for (const key of allowed.keys())
            if (!keys.includes(key))
                allowed.delete(key);
        for (const key of keys)
            if (!allowed.has(key))
                void checkAvailability(key);
        clearTimeout(deadline);
        if (candidates.length)
            deadline = setTimeout(update, Math.min(...candidates.map(({ call }) => call.ring_until)) - now);
        const ringing = candidates.filter((one) => allowed.get(keyOf(one))).sort((a, b) => a.call.started - b.call.started);
        const digest = ringing.map(keyOf).join();
        if (digest === reported)
            return;
        reported = digest;
        tell(listener, ringing);
    };
    const stops = [inbox.subscribe(update), client.on("state", update)];
    update();
    return () => {
        stopped = true;
        clearTimeout(deadline);
        for (const stop of stops)
            stop();
    };
}
