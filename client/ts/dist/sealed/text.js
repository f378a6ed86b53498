// Encrypts and decrypts messages, edits, deletions and reactions. sealed/text.go implements the same format.
import { hex } from "../ids.js";
import { allZero, decode, encode, fromHex, join, need, parsed, random, Reader, str8, u64, u8, utf8, zeros } from "./bytes.js";
import { contentBytes, faultOf, readContent } from "./content.js";
import { decrypt, encrypt, hmac, sha256, verify } from "./primitives.js";
import { form, writer } from "./statement.js";
const padTo = 64;
const typeNumbers = { message: 2, edit: 6, redact: 7, react: 8 };
export function envelopeOf(type, text) {
    return parsed(() => {
        const parts = text.split(".");
        const tag = type === "react" ? parts.shift() : "";
        need(parts.length === 2 && /^[1-9]\d{0,14}$/.test(parts[0]));
        const r = new Reader(decode(parts[1]));
        need(r.u8() === form);
        return { tag, key: Number(parts[0]), id: hex(r.take(16)), device: r.name(16), sealed: r.rest };
    });
}
/** Returns the ID of an encrypted message without decoding the whole message. */
export function idOf(text) {
    const start = text.lastIndexOf(".") + 1;
    return parsed(() => hex(decode(text.slice(start, start + 24)).slice(1, 17)));
}
function headOf(state, { type, target = 0, sender }, device, id) {
    return join("chatnode text 1", decode(state), u8(typeNumbers[type]), u64(target), str8(sender), decode(device), fromHex(id));
}
/** Returns the tag by which the server counts a reaction. An empty emoji, which removes a reaction, has no tag. */
export async function tagOf(secret, target, emoji) {
    return emoji && encode((await hmac(await secret.key("tag"), u64(target), utf8(emoji.replace(/[\ufe0e\ufe0f]/g, "")))).subarray(0, 12));
}
export async function sealText(key, secret, device, type, target, text) {
    const head = headOf(key.state, { type, target, sender: device.user }, device.id, text.id);
    const [salt, content] = [random(16), contentBytes(text.content)];
    const shown = join(u64(text.seen), text.seen ? fromHex(text.root) : zeros(32));
    const inner = join(shown, salt, await device.sign(join(head, shown, await sha256(salt, content))), content);
    const sealed = await encrypt(await secret.key("text"), join(inner, zeros(-inner.length & (padTo - 1))), head);
    const tag = type === "react" ? `${await tagOf(secret, target, text.content.text)}.` : "";
    return `${tag}${key.seq}.${encode(join(u8(form), fromHex(text.id), decode(device.id), sealed))}`;
}
/**
 * Decrypts and verifies a message with the key that has the given state. `signer` returns the signing device's public key,
 * or an error reason.
 */
export async function openWith(state, secret, stored, envelope, signer) {
    const { id, device, sealed, tag } = envelope;
    const head = headOf(state, stored, device, id);
    const inner = await decrypt(await secret.key("text"), sealed, head);
    if (!inner)
        return "signature";
    const read = parsed(() => {
        const r = new Reader(inner);
        const [seen, root, salt, signature, rest] = [r.u64(), r.take(32), r.take(16), r.take(64), r.rest];
        const content = readContent(r);
        const padding = r.rest;
        need(inner.length % padTo === 0 && padding.length < padTo && allZero(padding));
        need(seen < stored.seq && (seen || allZero(root)) && !faultOf(stored.type, content));
        return { text: { id, seen, root: hex(root), content }, salt, signature, bytes: rest.subarray(0, rest.length - padding.length) };
    });
    if (!read || (stored.type === "react" && tag !== (await tagOf(secret, stored.target ?? 0, read.text.content.text))))
        return "malformed";
    const key = signer();
    if (typeof key === "string")
        return key;
    return (await verify(key, join(head, inner.subarray(0, 40), await sha256(read.salt, read.bytes)), read.signature)) ? read.text : "signature";
}
/**
 * Decrypts and validates a message, except for its Merkle root and replays. The log must include all earlier statements.
 * After `unknown_device`, refresh the sender's key log and try again. If the result is the same, the device does not
 * belong to the sender.
 */
export async function openText(log, secrets, stored) {
    const envelope = envelopeOf(stored.type, stored.text);
    if (!envelope)
        return "malformed";
    const key = log.keyBefore(stored.seq);
    if (key?.seq !== envelope.key || log.leftBetween(key.seq, stored.seq))
        return "old_key";
    const { role, number } = log.standing(stored.sender, key.seq);
    if (role < writer)
        return "role";
    const secret = await secrets.of(key);
    if (!secret)
        return "no_secret";
    const devices = log.logs(stored.sender);
    const signer = () => devices.since(number, envelope.device)?.sign ?? (devices.cards.has(envelope.device) ? "device" : "unknown_device");
    return openWith(key.state, secret, stored, envelope, signer);
}
