import { ChatError } from "../errors.js";
import { newID } from "../ids.js";
import { notLetIn, triesMax } from "./account.js";
import { encode, isUserID, random, Refusal } from "./bytes.js";
import { sha256 } from "./primitives.js";
import { boxer, Secret } from "./secret.js";
import { allHistory, convBodyBytes, fromJoin, noState, roleNames, signStatement, writer } from "./statement.js";
const keyRenewal = 7 * 86_400_000; // age at which a key is rotated if a member has a newer user key
const textsPerKey = 2 ** 24; // far below the limit of 2^32 messages for random IVs
export class Maker {
    client;
    account;
    of;
    constructor(client, account, of) {
        this.client = client;
        this.account = account;
        this.of = of;
    }
    /** Returns this device's key pair that can currently sign in the conversation. Throws the reason if there is none. */
    signer() {
        const { account, of: { log, user, doubts } } = this;
        if (doubts.broken) {
            throw new Refusal("corrupt", "cannot send to this conversation because the server omitted or modified its entries: contact the operator");
        }
        if (!log.number)
            return account.signer();
        if (!log.listed.has(user))
            throw new Refusal("not_found", "you are not a member of this conversation");
        if (log.role(user) && log.role(user) < writer)
            throw new Refusal("forbidden", "your role in this conversation does not allow this action");
        if (this.mustConfirm)
            throw new Refusal("outside", "both of you have reset your keys: confirm the other user's identity and readmit them");
        const device = this.admittedDevice;
        if (device)
            return device;
        throw account.device ? new Refusal("outside", "another member must readmit you to this conversation") : notLetIn();
    }
    get admittedDevice() {
        const { account, of: { log, user } } = this;
        return account.devices.find(({ id }) => log.role(user) && account.log.since(account.log.endOfLife(log.standing(user).number), id));
    }
    /**
     * The user whom this user must readmit before writing to a direct conversation in which both have reset their keys. Each
     * confirms the other, so that a password thief cannot restart the conversation and receive the next messages.
     */
    get mustConfirm() {
        const { log, user, doubts } = this.of;
        const needed = this.admittedDevice ? log.unconfirmed === user : log.allReset;
        return needed && this.account.device && !doubts.broken ? log.peerOf(user) : undefined;
    }
    get mayWrite() {
        try {
            return !!this.signer();
        }
        catch {
            return false;
        }
    }
    /**
     * Throws if a log was rolled back to before a state that this device has seen. All logs must have been read to their
     * ends.
     */
    check(others = []) {
        const { log } = this.of;
        for (const one of [log, ...[...log.present, ...others].map(log.logs)])
            this.account.memory.check(one);
    }
    async due() {
        const { log, secrets, source } = this.of;
        const key = log.keys.at(-1);
        if (key?.seq !== log.lastKey || log.leftBetween(key.seq, Infinity))
            return "closed";
        if (!(await secrets.of(key)))
            return "unopened";
        let renewed = false;
        for (const user of log.present) {
            const [devices, { number }] = [log.logs(user), log.standing(user)];
            const newest = devices.at(devices.endOfLife(number));
            if (newest.removal > number)
                return "device_gone";
            renewed ||= newest.key !== devices.at(number).key;
        }
        if ((renewed && this.client.now() - key.time >= keyRenewal) || source.head >= key.seq + textsPerKey)
            return "worn";
        return (await secrets.unreached(log.linkable, [key])).length ? "unreached" : undefined;
    }
    /**
     * Creates a key. Without a plan, it does so only if one is still due after refreshing the logs, because another member
     * may have been faster.
     */
    async make(plan) {
        const { of } = this;
        const named = [...(plan?.changes ?? []).filter(({ role }) => role !== "none").map(({ user }) => user), ...(plan?.letIn ? [plan.letIn] : [])];
        if (!named.every(isUserID))
            throw new Refusal("invalid", "invalid user ID in the member list");
        for (let tries = 1;; tries++) {
            await of.sync();
            if (plan?.create && of.source.head)
                throw new Refusal("exists", "a conversation with this ID already exists");
            if (!plan?.create && !of.source.head)
                throw new Refusal("not_found", "the conversation does not exist, or you are not a member");
            await of.directory.readUsers([...of.log.present, ...named]);
            this.check(named);
            if (!plan && !(await this.due()))
                return undefined;
            try {
                const first = plan && (await this.cutsHistory(plan, named));
                const ack = await this.append(first ? {} : (plan ?? {}));
                if (!first)
                    return ack;
                if (tries >= triesMax)
                    throw new ChatError("stale_key", "other members kept changing the conversation's key during the request: try again");
            }
            catch (error) {
                if (error.code !== "stale_key" || tries >= triesMax)
                    throw error;
            }
        }
    }
    /**
     * Returns whether a key with an empty plan must precede the key for `plan`. Under the `from_join` policy, a key that
     * adds a member links to no older keys. Bad wrapped keys or links from another member could then never be repaired, so
     * the extra key repairs them first.
     */
    async cutsHistory(plan, named) {
        const { log, secrets, user } = this.of;
        const key = log.keys.at(-1);
        if (!key || log.policy !== fromJoin || named.every((other) => log.role(other)))
            return false;
        if (key.maker === user && !(await secrets.unreached(log.linkable, [key])).length)
            return false;
        await this.compose(plan); // throws for an invalid plan before the extra key is created
        return true;
    }
    async append(plan) {
        const { of } = this;
        const { number, state, seen, text, boxes } = await this.compose(plan);
        const fields = plan.create ? { ...plan.create, type: "create" } : { type: "key", seen, changes: plan.changes };
        const ack = await this.client.ask({ id: newID(), ...fields, conv: of.conv, text, boxes });
        await of.sync();
        if (of.log.state(number) === state)
            return ack;
        of.doubt({ broken: true });
        throw new Refusal("corrupt", "the server acknowledged a new key, but the key log does not contain it: contact the operator");
    }
    async compose(plan) {
        const { log, secrets, user } = this.of;
        const signer = plan.letIn && plan.letIn === this.mustConfirm ? this.account.signer() : this.signer();
        const [items, seen, number] = [this.items(plan), log.seen, log.number + 1];
        const at = { conv: log.conv, before: log.state() };
        const secret = new Secret(random(32), at);
        const policy = log.policy || (plan.create?.policy === "all" ? allHistory : fromJoin);
        const brings = [...items.values()].some((item) => item.role && !log.role(item.user));
        const readers = this.readers(plan, items);
        const older = brings && policy === fromJoin ? [] : await secrets.unreached(log.linkable);
        const links = await Promise.all(older.map(async ([key, one]) => ({ key: key.seq, link: await secret.link(one) })));
        const body = { check: encode(await secret.derive("check")), policy, title: plan.title ?? "", items: [...items.values()], links };
        const text = await signStatement(at, signer, convBodyBytes(body));
        const judged = await log.judge(user, text);
        if (log.seen !== seen)
            throw new ChatError("stale_key", "other members kept changing the conversation's key during the request: try again");
        if (judged === "full")
            throw new Refusal("member_limit", "an encrypted conversation can have at most 500 members");
        if (typeof judged === "string" || "missing" in judged)
            throw new Refusal("forbidden", "your role in this conversation does not allow this action");
        const box = boxer(at, secret);
        const boxes = await Promise.all(readers.map(async ([reader, key]) => ({ for: reader, box: key && (await box(key)) })));
        return { number, state: encode(await sha256(judged.say)), seen, text, boxes };
    }
    /**
     * Returns the users on the server's list after the plan, each with the public key that a statement pins for them, if
     * any.
     */
    readers({ changes = [] }, items) {
        const { log } = this.of;
        const listed = new Set(log.listed.keys());
        for (const { user, role } of changes)
            listed[role === "none" ? "delete" : "add"](user);
        return [...listed].map((user) => {
            const { role, number } = items.get(user) ?? log.standing(user);
            return [user, role ? log.logs(user).at(number).key.public : undefined];
        });
    }
    /** Returns the member items of the next statement, by user. */
    items({ changes = [], letIn }) {
        const { log } = this.of;
        const items = new Map();
        const name = (user, role, number) => items.set(user, { user, role, number, state: role ? log.logs(user).state(number) : noState });
        const newestThatHolds = (user) => log.logs(user).endOfLife(log.standing(user).number);
        for (const user of log.members) {
            if (log.left.has(user))
                name(user, 0, 0);
            else if (newestThatHolds(user) > log.standing(user).number)
                name(user, log.role(user), newestThatHolds(user));
        }
        for (const { user, role } of changes) {
            if (!roleNames.includes(role))
                throw new Refusal("invalid", "invalid member role: use reader, writer, admin, owner or none");
            if (log.role(user))
                name(user, roleNames.indexOf(role), newestThatHolds(user));
            else if (role === "none")
                continue; // the user is only on the server's list
            else if (log.logs(user).denied) {
                throw new Refusal("denied", `cannot add ${user}: their keys were reset, and one of their earlier devices disputes the reset`, [user]);
            }
            else
                name(user, roleNames.indexOf(role), log.logs(user).number);
        }
        if (letIn && letIn === this.mustConfirm && log.allReset) {
            for (const user of log.members)
                name(user, writer, log.logs(user).number);
        }
        else if (letIn) {
            // The role of a user whom no member added comes from the server and is not trusted, so cap it.
            const role = log.role(letIn) ? log.roleOnReturn(this.of.user, letIn) : Math.min(log.listed.get(letIn) ?? 0, writer);
            if (role <= 0)
                throw new Refusal("forbidden", `you are not allowed to readmit ${letIn} to this conversation`);
            name(letIn, role, log.logs(letIn).number);
        }
        const keyless = [...items.values()].filter(({ role, number }) => role && !number).map(({ user }) => user);
        if (keyless.length) {
            throw new Refusal("no_keys", `${keyless.slice(0, 5).join(", ")} must sign in with an up-to-date client before joining encrypted conversations`, keyless);
        }
        return items;
    }
}
