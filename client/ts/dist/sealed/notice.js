import { decode, encode } from "./bytes.js";
import { Conversation } from "./conversation.js";
import { Directory } from "./directory.js";
import { Secret } from "./secret.js";
import { writer } from "./statement.js";
import { loadDevices, rowOf } from "./store.js";
import { envelopeOf, openText, openWith } from "./text.js";
import { UserSecrets } from "./userlog.js";
export { BrowserDeviceStore } from "./store.js";
const fetchWithin = 8000; // a service worker must show a notification promptly
/** Caches the keys that decrypt a conversation's next notifications without a network request. */
export async function keepDigest(store, { conv, user, log, secrets }) {
    const key = log.keys.at(-1);
    const secret = key && log.role(user) && !log.leftBetween(key.seq, Infinity) && (await secrets.of(key));
    if (!secret)
        return store.delete(rowOf("notice", user, conv));
    const signers = {};
    for (const member of log.present) {
        const [devices, { role, number }] = [log.logs(member), log.standing(member, key.seq)];
        for (const { id, sign } of devices.cards.values())
            if (role >= writer && devices.since(number, id))
                signers[`${member} ${id}`] = encode(sign);
    }
    const digest = { seq: key.seq, before: key.before, state: key.state, secret: encode(secret.bytes), signers };
    await store.set(rowOf("notice", user, conv), digest);
}
/** Returns the users who could send to a conversation when this device last read it. */
export async function lastWriters(store, { conv, user }) {
    const digest = (await store.get(rowOf("notice", user, conv)).catch(() => undefined));
    return digest && Object.keys(digest.signers).map((signer) => signer.split(" ")[0]);
}
async function byDigest(store, user, conv, stored) {
    const digest = (await store.get(rowOf("notice", user, conv)));
    const envelope = envelopeOf(stored.type, stored.text);
    const signer = envelope && digest?.signers[`${stored.sender} ${envelope.device}`];
    if (!signer || envelope.key !== digest.seq)
        return undefined;
    const { before, state, secret } = digest;
    const text = await openWith(state, new Secret(decode(secret), { conv, before }), stored, envelope, () => decode(signer));
    return typeof text === "string" ? undefined : text.content.text;
}
async function byService(store, user, conv, stored, session) {
    const devices = await loadDevices(store, user);
    if (!devices.length)
        return undefined;
    const directory = new Directory((of) => session.http("POST", "/v1/keys", { of }));
    const of = new Conversation(conv, directory, new UserSecrets(directory.log(user), () => devices));
    await of.upTo(stored.seq);
    const text = await openText(of.log, of.secrets, stored);
    await keepDigest(store, of);
    return typeof text === "string" ? undefined : text.content.text;
}
/**
 * Returns the plaintext of a push notification, or undefined if this device cannot decrypt it or the signature is invalid.
 * With a `session`, it fetches keys that this device has not cached, for up to 8 seconds. It does not check Merkle roots
 * or detect replays; those checks run when the conversation is opened.
 *
 * @example
 * ```ts
 * self.addEventListener("push", (event) => {
 *   const text = openNotice(new BrowserDeviceStore(), event.data.json());
 *   event.waitUntil(text.then((body) => self.registration.showNotification("New message", { body })));
 * });
 * ```
 */
export async function openNotice(store, { user, conv, seq, sealed }, session) {
    if (!sealed)
        return undefined;
    const { target, sender, text } = sealed;
    const stored = { seq: sealed.seq ?? seq, type: sealed.type === "edit" ? "edit" : "message", target, sender, text };
    const open = async () => (await byDigest(store, user, conv, stored)) ?? (session && byService(store, user, conv, stored, session));
    return new Promise((resolve) => {
        const late = setTimeout(resolve, fetchWithin);
        void open().then(resolve, () => resolve(undefined)).finally(() => clearTimeout(late));
    });
}
