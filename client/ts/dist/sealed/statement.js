// The binary format of the signed statements in key logs and private conversations.
import { decode, encode, isUserID, join, list8, need, Reader, str32, str8, u32, u64, u8, zeros } from "./bytes.js";
import { cardBytes, readCard } from "./device.js";
import { isUsable } from "./primitives.js";
import { label } from "./secret.js";
/** The format version, which is the first byte of every statement and encrypted message. */
export const form = 1;
/** The state of a log without statements. */
export const noState = /* @__PURE__ */ encode(zeros(32));
const sayOf = (at, user, device, body) => join(label("say", at), str8(user), decode(device), body);
export async function signStatement(at, device, body) {
    const signature = await device.sign(sayOf(at, device.user, device.id, body));
    return encode(join(u8(form), decode(at.before), decode(device.id), signature, body));
}
export function readStatement(conv, sender, text, readBody) {
    const r = new Reader(decode(text));
    need(r.u8() === form && isUserID(sender));
    const head = { conv, before: r.name(32), device: r.name(16), signature: r.take(64) };
    const statement = { ...head, say: sayOf(head, sender, head.device, r.rest), body: readBody(r) };
    r.end();
    return statement;
}
export const kinds = ["begin", "change", "renew", "anew", "deny"];
const formX25519 = 1;
export function userBodyBytes({ kind, cards, gone, key }) {
    const keys = key ? [join(u8(formX25519), key.public, list8(key.links))] : [];
    return join(u8(kinds.indexOf(kind) + 1), list8(cards.map(cardBytes)), list8(gone.map(decode)), list8(keys));
}
export function readUserBody(r) {
    const kind = kinds[r.u8() - 1];
    const cards = r.list(() => readCard(r));
    const gone = r.list(() => r.name(16));
    const keys = r.list(() => {
        need(r.u8() === formX25519);
        return { public: r.take(32), links: r.list(() => r.take(60)) };
    });
    need(kind && keys.length <= 1 && keys.every((key) => isUsable(key.public)));
    return { kind, cards, gone, key: keys[0] };
}
export const roleNames = ["none", "reader", "writer", "admin", "owner"];
export const [none, writer, admin, owner] = [0, 2, 3, 4];
export const [fromJoin, allHistory] = [1, 2];
export const membersMax = 500;
export function convBodyBytes({ check, policy, title, items, links }) {
    const listed = items.map(({ user, role, number, state }) => join(str8(user), u8(role), role ? join(u32(number), decode(state)) : ""));
    return join(decode(check), u8(policy), str32(title), u32(items.length), ...listed, list8(links.map(({ key, link }) => join(u64(key), link))));
}
export function readConvBody(r) {
    const [check, policy, title, count] = [r.name(32), r.u8(), r.str32(), r.u32()];
    need(count <= 2 * membersMax && (policy === fromJoin || policy === allHistory)); // enough to remove all members and add as many new ones
    const items = r.list(() => {
        const [user, role] = [r.str8(), r.u8()];
        const item = { user, role, number: role && r.u32(), state: role ? r.name(32) : noState };
        need(isUserID(user) && role <= owner && (!role || item.number > 0));
        return item;
    }, count);
    need(new Set(items.map(({ user }) => user)).size === count);
    return { check, policy, title, items, links: r.list(() => ({ key: r.u64(), link: r.take(60) })) };
}
