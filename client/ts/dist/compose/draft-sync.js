import { readDrafts, saveDraft } from "../drafts.js";
import { isOtherCluster } from "../ids.js";
import { trayOf } from "../media/tray.js";
import { isPrivate, threadOf, writtenAt } from "../message.js";
import { bytesOf } from "../socket.js";
import { perClient } from "../state/store.js";
import { isEmpty, merge, same } from "./draft-merge.js";
import { detachDrafts } from "./draft-restore.js";
import { agreedPrefix, clusterKey, draftKey, draftPrefixes, placeOf } from "./draft-storage.js";
import { draftsOf } from "./drafts.js";
import { trimmed } from "./outgoing.js";
const typingPause = 1500; // ms without a keystroke before a draft is uploaded; most short messages are sent sooner
const retryPause = 10_000; // ms
const bytesMax = 64 << 10; // the server's limit; a longer draft stays on this device
const sharedOf = ({ text, reply }) => ({ text, reply: reply?.seq });
const addressOf = ({ conv, root }) => ({ conv, thread: root || undefined });
/** Tabs share the storage, so they take turns if the browser has locks. */
async function inTurn(user, run) {
    let began = false;
    try {
        await navigator.locks.request(`drafts ${user}`, () => ((began = true), run()));
    }
    catch (error) {
        if (began)
            throw error;
        await run();
    }
}
/** Synchronizes a client's drafts with the user's other devices from now on. Edits and the drafts of encrypted conversations stay on the device. */
export const syncDrafts = /* @__PURE__ */ perClient((client) => new DraftSync(client));
/** The synchronization of one client's drafts. Start it with {@link syncDrafts}. */
export class DraftSync {
    client;
    /** Functions that return the loaded messages of a conversation, for {@link dropSent}. */
    sources = new Set();
    #drafts;
    #remote = new Map(); // the server's drafts
    #typing = new Map(); // drafts that are being typed in this tab
    #due = new Set(); // drafts that this tab has to upload
    #agreed = new Map(); // what this tab last agreed with the server
    #unstored = new Set(); // agreements that the storage has not confirmed
    #version; // up to which #remote is current; undefined if everything must be read
    #wanted = false; // another round is needed
    #running = false;
    #retry;
    constructor(client) {
        this.client = client;
        this.#drafts = draftsOf(client);
        this.#drafts.onSave = (draft) => this.#changed(draft);
        const restart = () => {
            this.#version = undefined;
            this.flush();
            void this.#run();
        };
        client.on("state", restart);
        client.on("frame", ({ type }) => void (type === "drafts_changed" && this.#run()));
        restart();
    }
    /** Uploads without waiting for a pause in typing. It is called when the user leaves the page. */
    flush = () => {
        for (const key of [...this.#typing.keys()])
            this.#upload(key);
    };
    /** Clears the drafts that another device has sent as a message but did not clear, for example because it went offline. */
    dropSent() {
        const { user, device } = this.client;
        for (const saved of this.#remote.values()) {
            if (!saved.text)
                continue;
            const draft = this.#drafts.get(saved.conv, saved.thread);
            const sentElsewhere = (entry) => entry.type === "message" && entry.sender === user && entry.device !== device && writtenAt(entry) >= saved.time;
            const isDraft = (entry) => entry.text === trimmed(draft.text) && (saved.thread ? threadOf(entry) === saved.thread : entry.target === saved.reply);
            if (!same(sharedOf(draft), saved))
                continue;
            if ([...this.sources].some((source) => source(saved.conv)?.some((entry) => sentElsewhere(entry) && isDraft(entry))))
                void draft.replace("", null);
        }
    }
    get #active() {
        return this.client.state.phase === "online" && !this.#drafts.forgotten;
    }
    #changed(draft) {
        const { key } = draft;
        if (isPrivate(draft.conv) || draft.edit)
            return;
        if (isEmpty(sharedOf(draft)))
            this.#clearNow(draft);
        if (!draft.text || globalThis.document?.hidden || !this.#active)
            return this.#upload(key);
        clearTimeout(this.#typing.get(key));
        this.#typing.set(key, setTimeout(() => this.#upload(key), typingPause));
        this.#watchLeaving();
    }
    #watchLeaving() {
        for (const type of ["blur", "visibilitychange"])
            globalThis[this.#typing.size ? "addEventListener" : "removeEventListener"]?.(type, this.flush);
    }
    /**
     * Clears the server's draft without reading it first, so that the request leaves together with the message, even if the tab is closed
     * right afterwards. The version protects newer text from another device, and the next round corrects any failure.
     */
    #clearNow(draft) {
        const agreed = this.#agreed.get(draft.key);
        if (!agreed || agreed.tried || isEmpty(agreed.content) || !this.#active)
            return;
        void this.#remember(draft.key, { ...agreed, tried: {} });
        saveDraft(this.client, { ...addressOf(draft), base: agreed.version }).catch(() => { });
    }
    #upload(key) {
        clearTimeout(this.#typing.get(key));
        this.#typing.delete(key);
        this.#watchLeaving();
        this.#due.add(key);
        void this.#run();
    }
    async #run() {
        this.#wanted = true;
        if (this.#running)
            return;
        this.#running = true;
        while (this.#wanted) {
            this.#wanted = false;
            clearTimeout(this.#retry);
            if (!this.#active)
                break;
            await inTurn(this.client.user, () => this.#round()).catch((error) => {
                this.#version = undefined;
                if (error.code === "conflict")
                    this.#wanted = true;
                else if (error.code !== "forbidden" && this.#active)
                    this.#retry = setTimeout(() => void this.#run(), retryPause);
            });
        }
        this.#running = false;
    }
    async #round() {
        const whole = this.#version === undefined;
        const since = (this.#version ??= 0);
        const changes = await readDrafts(this.client, { since, follow: true });
        if (whole)
            await this.#checkCluster();
        if (this.#version === undefined)
            return; // the connection has changed, and the next round reads everything
        if (whole)
            this.#remote.clear();
        for (const draft of changes)
            this.#remote.set(draftKey(draft.conv, draft.thread), draft);
        this.#version = changes.at(-1)?.version ?? since;
        const stored = whole ? await this.#localKeys() : [];
        const own = new Set([...this.#due, ...stored]);
        this.#due.clear();
        const theirs = changes.filter((draft) => !whole || !isEmpty(draft)).map(({ conv, thread }) => draftKey(conv, thread));
        for (const key of new Set([...own, ...theirs]))
            await this.#reconcile(this.#drafts.get(...placeOf(key)), whole, own.has(key));
        if (own.size || whole)
            this.#noteCluster();
        this.dropSent();
    }
    async #checkCluster() {
        const known = (await this.#drafts.storage.get(clusterKey).catch(() => undefined));
        if (!known || !isOtherCluster(known.cluster, this.client.cluster))
            return;
        const moved = await detachDrafts(this.#drafts, this.client, () => known.time);
        for (const [conv, root] of moved.map(placeOf))
            trayOf(this.client, conv, root).moveTo(trayOf(this.client, conv));
        this.#agreed.clear();
    }
    /** Records which cluster the drafts belong to. A user without drafts leaves nothing in the storage. */
    #noteCluster() {
        const { client } = this;
        if (this.#version === undefined)
            return; // the new connection's cluster has not been checked
        const known = { cluster: client.cluster, time: client.now() };
        this.#drafts.storage.put(clusterKey, this.#drafts.keys().length > 0 && known).catch(() => { });
    }
    async #localKeys() {
        const stored = await this.#drafts.storage.list([...draftPrefixes, agreedPrefix]).catch(() => []);
        return [...stored.map(([key]) => key.replace(/^agreed\//, "")), ...this.#drafts.keys(), ...this.#agreed.keys()];
    }
    /** Reads a draft and its agreement. If the storage fails, both come from memory: an empty draft beside a stored agreement would clear the server's. */
    async #read(draft) {
        const { key } = draft;
        const stored = await this.#drafts.storage.get(agreedPrefix + key).catch(() => this.#agreed.get(key));
        const agreed = (await draft.restore()) && !this.#unstored.has(key) ? stored : this.#agreed.get(key);
        return agreed ?? { content: {}, version: 0 };
    }
    /** `whole` is set if this round has read all of the server's drafts, and `own` if this tab has to upload the draft. */
    async #reconcile(draft, whole, own) {
        const { key } = draft;
        if (isPrivate(draft.conv))
            return;
        const agreed = await this.#read(draft);
        const { text, reply, version = 0 } = this.#remote.get(key) ?? {};
        if (this.#drafts.forgotten || (version < agreed.version && !whole))
            return; // in the second case, another tab knows more
        const [mine, theirs] = [sharedOf(draft), { text, reply }];
        const outcome = merge(mine, { ...theirs, version }, agreed);
        const agree = (more) => this.#remember(key, { content: theirs, version, ...more });
        draft.setOther(outcome === "ask" ? { text: text, keepMine: () => agree().then(() => this.#upload(key)) } : null);
        if (outcome === "equal")
            await agree();
        if (outcome === "hold")
            await agree({ held: mine });
        if (outcome === "take" && (await this.#take(draft, mine, theirs)))
            await agree();
        if (outcome !== "upload" || !own || bytesOf(draft.text, bytesMax) > bytesMax)
            return;
        await agree({ tried: mine });
        try {
            const saved = await saveDraft(this.client, { ...addressOf(draft), ...mine, base: version });
            this.#remote.set(key, saved);
            await agree({ content: mine, version: saved.version });
        }
        catch (cause) {
            const error = cause;
            if (error.code !== "timeout")
                await agree(); // the server did not store it
            if (error.code === "conflict" || error.retry)
                throw error;
            // The server rejects this draft, so it stays on this device.
        }
    }
    /** Replaces this device's draft with the server's, unless the user types in the meantime. */
    async #take(draft, mine, theirs) {
        let reply = theirs.reply ? draft.reply : null;
        if (theirs.reply && theirs.reply !== mine.reply) {
            const view = draft.root ? { view: "thread", target: draft.root } : { view: "messages" };
            const page = await this.client.history(draft.conv, { ...view, after: theirs.reply - 1, limit: 1 }).catch(() => undefined);
            reply = page?.entries.find(({ seq }) => seq === theirs.reply) ?? null;
        }
        if (!same(sharedOf(draft), mine))
            return false;
        await draft.replace(theirs.text ?? "", reply);
        return true;
    }
    async #remember(key, agreed) {
        const needed = !isEmpty(agreed.content) || agreed.tried || agreed.held;
        if (needed)
            this.#agreed.set(key, agreed);
        else
            this.#agreed.delete(key);
        this.#unstored.add(key);
        await this.#drafts.storage.put(agreedPrefix + key, needed && agreed).then(() => this.#unstored.delete(key), () => { });
    }
}
