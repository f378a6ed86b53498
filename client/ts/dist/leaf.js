// Computes the Merkle leaf of an entry, as specified in docs/internals/formats.md.
import { ChatError } from "./errors.js";
import { hex } from "./ids.js";
import { bytes } from "./merkle.js";
import { isPrivate, structureOf } from "./message.js";
import { sha256 } from "./sha256.js";
const types = ["", "created", "message", "member_added", "member_removed", "role_changed", "edit", "redact", "react", "key"];
const kinds = ["", "direct", "group", "channel"];
const roles = ["none", "reader", "writer", "admin", "owner"];
const policies = ["", "from_join", "all"];
const encoder = new TextEncoder();
class Writer {
    parts = [];
    raw(part) {
        this.parts.push(part);
        return this;
    }
    u8(n) {
        return this.raw(Uint8Array.of(n));
    }
    u32(n) {
        return this.raw(Uint8Array.of(n >>> 24, n >>> 16, n >>> 8, n));
    }
    u64(n) {
        return this.u32(Math.floor(n / 2 ** 32)).u32(n >>> 0);
    }
    str8(text = "") {
        const data = encoder.encode(text);
        return this.u8(data.length).raw(data);
    }
    str32(text = "") {
        const data = encoder.encode(text);
        return this.u32(data.length).raw(data);
    }
    sum() {
        const all = new Uint8Array(this.parts.reduce((n, p) => n + p.length, 0));
        let at = 0;
        for (const part of this.parts) {
            all.set(part, at);
            at += part.length;
        }
        return sha256(all);
    }
}
function numberOf(names, name) {
    const n = names.indexOf(name ?? names[0]);
    if (n < 0)
        throw new ChatError("unsupported_version", `unknown value "${name}" in an entry: upgrade the client`);
    return n;
}
function bodyHash(e) {
    const body = new Writer().raw(bytes(e.salt)).u8(1);
    body.str32(e.content_type).str32(e.text).str32(e.title);
    body.u8(numberOf(kinds, e.kind)).u8(numberOf(policies, e.policy)).u32(e.members_max ?? 0);
    body.u32(e.changes?.length ?? 0);
    for (const { user, role } of e.changes ?? [])
        body.str32(user).u8(numberOf(roles, role));
    return body.sum();
}
/** In an encrypted conversation, only a malicious server would send the field, to swap a ciphertext unnoticed. */
export const replacementOf = (conv, entry) => (isPrivate(conv) ? undefined : structureOf(entry).replaced);
/** Returns the leaf hash of an entry. Its index in the conversation's Merkle tree is seq - 1. */
export function leafOf(conv, entry) {
    const e = (isPrivate(conv) && entry.stored) || entry; // hash the ciphertext; in other conversations, `stored` could only be forged
    // A deleted or edited message keeps the hash of the body that was sent, so that the history can still be verified.
    const sent = e.type === "erased" ? (e.body_hash ?? "") : replacementOf(conv, e)?.body_hash;
    const [type, body] = [e.type === "erased" ? e.was : e.type, sent === undefined ? bodyHash(e) : bytes(sent)];
    const id = e.id ? bytes(e.id.replaceAll("-", "")) : new Uint8Array(16);
    const leaf = new Writer().u8(0).str8(conv).u64(e.seq).u64(e.time).str8(e.sender).str8(e.device).raw(id);
    return hex(leaf.u8(numberOf(types, type)).u64(e.target ?? 0).raw(body).sum());
}
