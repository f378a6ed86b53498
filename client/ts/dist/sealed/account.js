import { ChatError } from "../errors.js";
import { newID } from "../ids.js";
import { encode, random, Refusal } from "./bytes.js";
import { deviceOfCode, newRecoveryCode } from "./code.js";
import { deviceID, kindCode, openName, sealName } from "./device.js";
import { Directory } from "./directory.js";
import { sha256 } from "./primitives.js";
import { boxer, queue, Secret } from "./secret.js";
import { signStatement, userBodyBytes } from "./statement.js";
import { loadDevices, newDevice, rowOf } from "./store.js";
import { codesMax, UserSecrets } from "./userlog.js";
export const triesMax = 10; // retries when other devices create keys concurrently
const renewAfter = 30 * 86_400_000;
const renewPause = 3_600_000;
const formerPairsMax = 12;
export function notLetIn() {
    return new Refusal("locked", "this device is not approved for encrypted conversations: approve it from another device, or enter the recovery code");
}
export class Account {
    client;
    user;
    store;
    memory;
    name;
    changed;
    state = "starting";
    listed = [];
    news = [];
    /** The key pairs stored on this device. */
    devices = [];
    directory;
    log;
    secrets;
    inTurn = queue();
    describing = queue();
    renewTried = -Infinity;
    constructor(client, user, store, memory, name, changed) {
        this.client = client;
        this.user = user;
        this.store = store;
        this.memory = memory;
        this.name = name;
        this.changed = changed;
        this.directory = new Directory((of) => client.ask({ type: "keys", of }), {
            // Reload the stored pairs, because another tab may have created the one being added. The first read
            // reloads only if no pair is active.
            growing: async (log) => {
                if (log === this.log && log.number)
                    this.devices = await loadDevices(store, user);
            },
            grown: async (log) => {
                if (log === this.log && !this.device)
                    this.devices = await loadDevices(store, user);
                memory.note(log);
                await (log === this.log ? this.describe() : changed(log));
            },
        });
        this.log = this.directory.log(user);
        this.secrets = new UserSecrets(this.log, () => this.devices);
    }
    /** The stored key pair that is active in the key log. */
    get device() {
        return this.devices.find(({ id }) => this.log.isIn(id));
    }
    read() {
        return this.directory.readUsers([this.user]);
    }
    /** Reads the user's key log, and creates the first statement if the log is empty. */
    async start() {
        await this.directory.readUsers([this.user], this.state === "none" ? 0 : Infinity);
        if (!this.log.number && !this.memory.differs(this.log) && this.client.welcome?.features?.includes("private")) {
            const signer = await this.newDevice();
            await this.say(async () => (this.log.number ? undefined : { kind: "begin", signer, cards: [await this.cardOf(signer)] }));
        }
        if (!this.log.number)
            await this.describe();
    }
    /**
     * Creates a key pair. It keeps a year of old pairs, because a server that is restored from a backup knows this device
     * only by one of them.
     */
    newDevice() {
        const { log } = this;
        const went = (id) => log.cards.get(id)?.went ?? 0;
        const former = this.devices.map(({ id }) => id).filter(went).sort((a, b) => went(b) - went(a)).slice(0, formerPairsMax);
        return newDevice(this.store, this.user, this.client.now(), (id) => log.isIn(id) || log.isReplaced(id) || former.includes(id));
    }
    cardOf(device) {
        return device.card(this.log.state(), device.kind === kindCode ? "" : this.name);
    }
    /** Replaces the key pair once it is 30 days old, so that a stolen copy eventually stops working. */
    async renew() {
        const isDue = (device) => !!device && this.client.now() - this.log.cards.get(device.id).time >= renewAfter;
        if (!isDue(this.device) || performance.now() - this.renewTried < renewPause)
            return;
        this.renewTried = performance.now();
        const next = await this.newDevice();
        await this.say(async () => {
            const signer = this.device;
            return signer && isDue(signer) ? { kind: "renew", signer, cards: [await this.cardOf(next)], gone: [signer.id] } : undefined;
        });
    }
    /** Approves the device on a card that the user has confirmed. */
    async letIn(card) {
        const id = await deviceID(this.user, card);
        await this.say(async () => (this.log.isIn(id) ? undefined : { kind: "change", signer: this.signer(), cards: [card] }));
        return id;
    }
    async makeRecoveryCode() {
        const code = await newRecoveryCode();
        const device = (await deviceOfCode(this.user, code));
        await this.say(async () => {
            const codes = this.log.present.filter(({ kind }) => kind === kindCode).map(({ id }) => id);
            return { kind: "change", signer: this.signer(), cards: [await this.cardOf(device)], gone: codes.slice(0, 1 - codesMax) };
        });
        return code;
    }
    /**
     * Approves this device with a recovery code. The code's card is bound to a state of the real key log, so it is invalid
     * in a forged one.
     */
    async recover(code) {
        const signer = await deviceOfCode(this.user, code);
        if (!signer)
            throw new Refusal("invalid", "invalid recovery code: check it for typing errors");
        let device;
        await this.say(async () => {
            if (!this.log.isIn(signer.id))
                throw new Refusal("wrong_code", "this recovery code was replaced or belongs to another account");
            if (this.device)
                return undefined;
            device ??= await this.newDevice();
            return { kind: "change", signer, cards: [await this.cardOf(device)], secrets: new UserSecrets(this.log, () => [signer]) };
        });
    }
    /** Removes devices, even if they have renewed their IDs. With `guests`, it also removes all devices that they approved. */
    remove(ids, guests = false) {
        return this.say(async () => {
            const signer = this.signer();
            const firstOf = (id) => this.log.cards.get(id)?.first;
            const out = new Set(ids.map(firstOf));
            if (out.has(undefined))
                throw new Refusal("not_found", "the device was not found in your device list");
            if (!guests && out.has(firstOf(signer.id)))
                throw new Refusal("invalid", "a device cannot remove itself: remove it from one of your other devices");
            for (const { first, by } of guests ? this.log.cards.values() : [])
                if (out.has(firstOf(by)) && first !== firstOf(signer.id))
                    out.add(first);
            const gone = this.log.present.filter(({ id, first }) => out.has(first) && id !== signer.id).map(({ id }) => id);
            return gone.length ? { kind: "change", signer, gone } : undefined;
        });
    }
    async startAnew() {
        const signer = await this.newDevice();
        await this.say(async () => ({ kind: this.log.number ? "anew" : "begin", signer, cards: [await this.cardOf(signer)] }));
    }
    deny() {
        return this.say(async () => {
            const signer = this.devices.find(({ id }) => this.log.isReplaced(id));
            if (!signer)
                throw new Refusal("invalid", "there is no key reset to dispute: this device was not replaced by one");
            return this.log.denied ? undefined : { kind: "deny", signer };
        });
    }
    async dismiss({ device }) {
        await this.store.set(rowOf("told", this.user, this.log.cards.get(device.id)?.first), true);
        await this.describe();
    }
    signer() {
        if (!this.device)
            throw notLetIn();
        return this.device;
    }
    /** Appends the statement that `plan` builds from the latest log, and retries if another device appends first. */
    say(plan) {
        return this.inTurn(async () => {
            for (let tries = 1;; tries++) {
                await this.read();
                this.memory.check(this.log);
                const [number, seen] = [this.log.number + 1, this.directory.source(this.user).last];
                const planned = await plan();
                if (!planned)
                    return;
                const { text, boxes } = await this.compose(planned);
                const judged = await this.log.judge(this.user, text);
                try {
                    if (this.log.number >= number)
                        throw new ChatError("stale_key", "your device list kept changing during the request: try again");
                    if (judged === "full")
                        throw new Refusal("member_limit", "you already have the maximum of 32 devices: remove one first");
                    if (typeof judged === "string")
                        throw new Refusal("conflict", "the two devices see different device lists: start the approval again");
                    await this.client.ask({ type: "key", conv: this.log.conv, id: newID(), seen, text, boxes });
                }
                catch (error) {
                    if (error.code === "stale_key" && tries < triesMax)
                        continue;
                    throw error;
                }
                await this.read();
                if (this.log.state(number) === encode(await sha256(judged.say)))
                    return;
                throw new Refusal("corrupt", "the server acknowledged the device change, but the device list does not contain it");
            }
        });
    }
    async compose({ kind, signer, cards = [], gone = [], secrets = this.secrets }) {
        const { log, user } = this;
        const at = { conv: log.conv, before: log.state() };
        if (kind === "deny")
            return { text: await signStatement(at, signer, userBodyBytes({ kind, cards, gone })), boxes: [] };
        const goesOn = kind === "change" || kind === "renew";
        const kept = goesOn && !gone.length ? await secrets.of(log.at().key) : undefined;
        const secret = kept ?? new Secret(random(32), at);
        const older = goesOn && !kept ? await secrets.unreached(log.keys.filter(({ life }) => life === log.at().life)) : [];
        const key = kept ? undefined : { public: (await secret.pair()).public, links: await Promise.all(older.map(([, one]) => secret.link(one))) };
        const readers = [...(goesOn && !kept ? log.present.filter(({ id }) => !gone.includes(id)) : []), ...cards];
        const box = boxer(at, secret);
        const body = { kind, cards: await Promise.all(cards.map((card) => sealName(user, card, secret))), gone, key };
        const boxes = await Promise.all(readers.map(async (card) => ({ for: await deviceID(user, card), box: await box(card.box) })));
        return { text: await signStatement(at, signer, userBodyBytes(body)), boxes };
    }
    /** Updates `state`, `listed` and `news` from the key log. */
    describe() {
        return this.describing(async () => {
            const { log } = this;
            await this.secrets.tryAgain();
            const newest = new Map([...log.cards.values()].map((card) => [card.first, card]));
            const firstOf = (card) => log.cards.get(card.first);
            const hostOf = (card) => (firstOf(card).by === card.first ? undefined : newest.get(log.cards.get(firstOf(card).by).first));
            const listed = async (card) => ({
                id: card.id,
                kind: card.kind === kindCode ? "recovery" : "device",
                name: await openName(card.id, card, await this.secrets.of(log.at(card.came).key)),
                time: firstOf(card).time,
                by: hostOf(card)?.id,
                own: card.id === this.device?.id,
            });
            const newsOf = async (kind, card) => {
                const host = hostOf(card);
                return { kind, device: await listed(card), by: host && (await listed(host)), time: firstOf(card).time };
            };
            const state = this.stateNow();
            const own = this.device && log.cards.get(this.device.id);
            // Include devices that were removed again: an attacker could approve one, read messages, and then remove
            // it.
            const guests = own ? [...newest.values()].filter((card) => firstOf(card).came > firstOf(own).came && hostOf(card) !== own) : [];
            const founder = state === "replaced" && !log.denied ? [...log.cards.values()].filter(({ came }) => came === log.at().life) : [];
            const told = new Set((guests.length || founder.length ? await this.store.list(rowOf("told", this.user)) : []).map(([key]) => key));
            const isNew = (card) => !told.has(rowOf("told", this.user, card.first));
            [this.listed, this.news] = await Promise.all([
                Promise.all(log.present.map(listed)),
                Promise.all([...guests.filter(isNew).map((card) => newsOf("let_in", card)), ...founder.filter(isNew).map((card) => newsOf("anew", card))]),
            ]);
            this.state = state;
            await this.changed(log);
        });
    }
    stateNow() {
        const { log, devices } = this;
        if (!log.number)
            return this.memory.differs(log) ? "locked" : "none";
        if (this.device)
            return "ready";
        if (devices.some(({ id }) => log.isReplaced(id)))
            return "replaced";
        return devices.some(({ id }) => log.cards.has(id)) ? "removed" : "locked";
    }
}
