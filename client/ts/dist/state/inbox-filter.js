import { ChatError } from "../errors.js";
import { bytesOf } from "../socket.js";
const dataBytesMax = 1024;
const isObject = (value) => !!value && typeof value === "object" && !Array.isArray(value);
/** The key of a filter without conditions. */
export const unfiltered = "{}";
/** Returns the filter as JSON that does not depend on the order of its fields. */
export function keyOf({ unread, kind, data, convs, ...unknown }) {
    const fields = Object.entries(data ?? {}).filter(([, value]) => value !== undefined).sort(([a], [b]) => (a < b ? -1 : 1));
    return JSON.stringify({ unread: unread || undefined, kind, data: fields[0] && Object.fromEntries(fields), convs: convs && [...convs].sort(), ...unknown });
}
/** Returns why a filter is invalid. It is checked here because the server does not see every filter. */
export function errorIn(filter) {
    const { kind = "group", data = {} } = filter;
    const unknown = Object.keys(filter).find((name) => !/^(unread|kind|data|convs)$/.test(name));
    const isValid = (condition) => {
        const values = isObject(condition) ? Object.values(condition) : [condition].flat();
        if (isObject(condition) && Object.keys(condition).some((name) => name[0] === "$"))
            return false; // an operator, such as $ne
        return values.length > 0 && values.every(isObject(condition) ? isValid : (value) => value === null || typeof value !== "object");
    };
    const invalid = (problem) => new ChatError("invalid", `invalid inbox filter: ${problem}`);
    if (unknown)
        return invalid(`unknown field "${unknown}"; use unread, kind, data or convs`);
    if (!/^(direct|group|channel)$/.test(kind))
        return invalid("kind must be direct, group or channel");
    if (!Object.values(data).every(isValid))
        return invalid("data values must be scalars, non-empty lists of them, or objects without operators");
    return bytesOf(JSON.stringify(data), dataBytesMax) > dataBytesMax ? invalid(`data must be at most ${dataBytesMax} bytes long`) : undefined;
}
/** Returns whether a row matches a filter, by the same rules as the server. */
export function matches({ unread, kind, data, convs }, row) {
    if ((unread && !row.unread && !row.threads && !row.marked_unread) || (kind && kind !== row.kind) || (convs && !convs.includes(row.conv)))
        return false;
    return !data || meets(row.data, data);
}
function meets(data, conditions) {
    return Object.entries(conditions).every(([name, condition]) => {
        const stored = (isObject(data) ? Object.getOwnPropertyDescriptor(data, name)?.value : null) ?? null;
        return isObject(condition) ? meets(stored, condition) : [condition].flat().includes(stored);
    });
}
