import { encode, parsed } from "./bytes.js";
import { deviceID, isProven, kindCode, kindDevice } from "./device.js";
import { sha256, verify } from "./primitives.js";
import { Secrets, unbox } from "./secret.js";
import { noState, readStatement, readUserBody } from "./statement.js";
const devicesMax = 32;
export const codesMax = 2;
export class UserLog {
    user;
    conv;
    steps = [];
    keys = [];
    cards = new Map();
    /** Whether a device from before the latest key reset has disputed that reset. */
    denied = false;
    constructor(user) {
        this.user = user;
        this.conv = `d~${user}`;
    }
    /** The number of valid statements. Statements are numbered from 1. */
    get number() {
        return this.steps.length;
    }
    state(number = this.number) {
        return this.steps[number - 1]?.state ?? noState;
    }
    at(number = this.number) {
        return this.steps[number - 1];
    }
    /** Returns the number of the last statement in the same generation as the given statement. */
    endOfLife(number) {
        while (this.steps[number]?.life === this.at(number).life)
            number++;
        return number;
    }
    /** Returns a device's card if the device was active at the given statement or was added later in the same generation. */
    since(number, id) {
        const card = this.cards.get(id);
        return card && this.at(card.came).life === this.at(number).life && !(card.went && card.went <= number) ? card : undefined;
    }
    isIn(id) {
        return !!this.since(this.number, id);
    }
    /** Returns whether a device was active until a key reset replaced it. */
    isReplaced(id) {
        return this.cards.has(id) && !this.cards.get(id).went && !this.isIn(id);
    }
    /** The active devices and recovery codes. */
    get present() {
        return [...this.cards.values()].filter(({ id }) => this.isIn(id));
    }
    /** Processes the next statement. Calls must not overlap. An invalid statement is skipped, and the reason is returned. */
    async add({ sender, text = "", time }, boxes = []) {
        const judged = await this.judge(sender, text);
        if (typeof judged === "string")
            return judged;
        const { body, device, conv, before, say, ids } = judged;
        const state = encode(await sha256(say));
        const number = this.number + 1;
        const was = begins(body) ? undefined : this.at();
        const life = was?.life ?? number;
        if (body.key)
            this.keys.push({ conv, before, life, ...body.key });
        const removal = body.kind === "change" && body.gone.length ? number : (was?.removal ?? 0);
        this.steps.push({ conv, before, state, life, key: this.keys.at(-1), removal, boxes });
        this.denied = body.kind === "deny" || (this.denied && !!was);
        for (const id of body.gone)
            this.cards.get(id).went = number;
        ids.forEach((id, i) => {
            const first = body.kind === "renew" ? this.cards.get(device).first : id;
            this.cards.set(id, { ...body.cards[i], id, by: device, time, came: number, first });
        });
        return undefined;
    }
    async judge(sender, text) {
        const statement = parsed(() => readStatement(this.conv, sender, text, readUserBody));
        if (!statement || !isWellFormed(statement))
            return "malformed";
        const { body, before, say, signature } = statement;
        if (sender !== this.user)
            return "role";
        if (before !== this.state() || (body.kind === "begin") !== !this.number)
            return "before";
        const ids = await Promise.all(body.cards.map((card) => deviceID(this.user, card)));
        const signer = this.signer(statement, ids);
        if (!signer)
            return "device";
        const [signed, fault] = await Promise.all([verify(signer.sign, say, signature), this.judgeCards(body, ids)]);
        return signed ? (fault ?? { ...statement, ids }) : "signature";
    }
    signer({ body, device }, ids) {
        const card = this.cards.get(device);
        if (begins(body))
            return ids[0] === device && body.cards[0];
        if (body.kind === "deny")
            return this.isReplaced(device) && !this.denied && card;
        return this.isIn(device) && (body.kind === "change" || card.kind === kindDevice) && card;
    }
    async judgeCards(body, ids) {
        const staying = new Map(begins(body) ? [] : this.present.map(({ id, kind }) => [id, kind]));
        if (!body.gone.every((id) => staying.delete(id)))
            return "device";
        const places = begins(body) ? [this.state()] : this.steps.slice(this.at().life - 1).map(({ state }) => state);
        for (const [i, card] of body.cards.entries()) {
            const id = ids[i];
            if (!places.includes(card.at) || this.cards.has(id) || staying.has(id) || !(await isProven(this.user, card)))
                return "card";
            staying.set(id, card.kind);
        }
        const count = (kind) => [...staying.values()].filter((other) => other === kind).length;
        return count(kindDevice) > devicesMax || count(kindCode) > codesMax ? "full" : undefined;
    }
}
const begins = ({ kind }) => kind === "begin" || kind === "anew";
function isWellFormed({ body: { kind, cards, gone, key }, device }) {
    const oneDevice = cards.length === 1 && cards[0].kind === kindDevice;
    switch (kind) {
        case "change":
            // A device must not remove itself, because it would know the next secret. An attacker could then disappear
            // from the list and keep reading.
            return !gone.includes(device) && (!!key || (!gone.length && cards.length > 0));
        case "renew":
            return oneDevice && gone.length === 1 && gone[0] === device && !!key;
        case "deny":
            return !cards.length && !gone.length && !key;
        default:
            return oneDevice && !gone.length && key?.links.length === 0;
    }
}
/** The secrets of the user's own key log that the given devices can decrypt. */
export class UserSecrets extends Secrets {
    log;
    devices;
    constructor(log, devices) {
        super(log.keys);
        this.log = log;
        this.devices = devices;
    }
    unbox(key) {
        const steps = this.log.steps.filter((step) => step.key === key);
        const boxes = steps.flatMap((step) => this.devices().map((device) => unbox(step, step.boxes.find((box) => box.for === device.id)?.box, device.boxes)));
        return Promise.all(boxes);
    }
    links(key) {
        const earlier = this.keys.slice(0, this.keys.indexOf(key)).reverse();
        return key.links.map((link) => [link, earlier]);
    }
    async fits(key, secret) {
        return encode((await secret.pair()).public) === encode(key.public);
    }
}
