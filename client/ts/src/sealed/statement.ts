// The binary format of the signed statements in key logs and private conversations.
import { decode, encode, isUserID, join, list8, need, Reader, str32, str8, u32, u64, u8, zeros, type Bytes } from "./bytes.js";
import { cardBytes, readCard, type Card, type Device } from "./device.js";
import { isUsable } from "./primitives.js";
import { label, type Place } from "./secret.js";

/** The format version, which is the first byte of every statement and encrypted message. */
export const form = 1;
/** The state of a log without statements. */
export const noState: string = /* @__PURE__ */ encode(zeros(32));

/** The reason why a statement or message is invalid. */
export type Fault = "malformed" | "before" | "role" | "device" | "signature" | "card" | "full" | "older" | "differs" | "old_key" | "repeat";

export interface Statement<Body> extends Place {
  device: string;
  signature: Bytes;
  /** The signed bytes. Their hash is the log's next state. */
  say: Bytes;
  body: Body;
}

const sayOf = (at: Place, user: string, device: string, body: Bytes): Bytes => join(label("say", at), str8(user), decode(device), body);

export async function signStatement(at: Place, device: Device, body: Bytes): Promise<string> {
  const signature = await device.sign(sayOf(at, device.user, device.id, body));
  return encode(join(u8(form), decode(at.before), decode(device.id), signature, body));
}

export function readStatement<Body>(conv: string, sender: string, text: string, readBody: (r: Reader) => Body): Statement<Body> {
  const r = new Reader(decode(text));
  need(r.u8() === form && isUserID(sender));
  const head = { conv, before: r.name(32), device: r.name(16), signature: r.take(64) };
  const statement = { ...head, say: sayOf(head, sender, head.device, r.rest), body: readBody(r) };
  r.end();
  return statement;
}

export const kinds = ["begin", "change", "renew", "anew", "deny"] as const;
const formX25519 = 1;

export interface UserBody {
  kind: (typeof kinds)[number];
  cards: Card[];
  gone: string[];
  /** The user's new key, if the statement rotates it. */
  key?: { public: Bytes; links: Bytes[] } | undefined;
}

export function userBodyBytes({ kind, cards, gone, key }: UserBody): Bytes {
  const keys = key ? [join(u8(formX25519), key.public, list8(key.links))] : [];
  return join(u8(kinds.indexOf(kind) + 1), list8(cards.map(cardBytes)), list8(gone.map(decode)), list8(keys));
}

export function readUserBody(r: Reader): UserBody {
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

export const roleNames = ["none", "reader", "writer", "admin", "owner"] as const;
export const [none, writer, admin, owner] = [0, 2, 3, 4];
export const [fromJoin, allHistory] = [1, 2];
export const membersMax = 500;

/**
 * One member's role and pinned key log state in a statement. An item with the role `none` removes the member and has no
 * state.
 */
export interface Item {
  user: string;
  role: number;
  number: number;
  state: string;
}

export interface ConvBody {
  check: string;
  policy: number;
  /** The new title; empty keeps the current one. */
  title: string;
  items: Item[];
  links: { key: number; link: Bytes }[];
}

export function convBodyBytes({ check, policy, title, items, links }: ConvBody): Bytes {
  const listed = items.map(({ user, role, number, state }) => join(str8(user), u8(role), role ? join(u32(number), decode(state)) : ""));
  return join(decode(check), u8(policy), str32(title), u32(items.length), ...listed, list8(links.map(({ key, link }) => join(u64(key), link))));
}

export function readConvBody(r: Reader): ConvBody {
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
