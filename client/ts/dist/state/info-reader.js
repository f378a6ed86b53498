import { fromReplica } from "../leader-read.js";
import { changesOf, outdatesInfo } from "./membership.js";
import { newestOf } from "./paced.js";
const pause = 300; // ms; many joins then cause one request
const crowdPause = 3000; // ms at most; thousands of clients react to each entry of a crowded conversation
/** Reads the settings and members of a timeline's conversation, and reads them again when its entries have changed them. */
export class InfoReader {
    timeline;
    take;
    #due = 0; // the sequence number that the result must reflect
    #timer;
    #changes = -1; // `changesOf` the latest result
    #read = newestOf((opening) => {
        const { client, id, log: { high } } = this.timeline;
        const read = (level) => client.info(id, { level });
        return opening ? fromReplica(read, ({ head }) => head >= high) : read();
    }, (info) => {
        this.#changes = changesOf(info);
        this.take(info);
    });
    constructor(timeline, take) {
        this.timeline = timeline;
        this.take = take;
    }
    /** It never rejects. `opening` says that a new subscription delivers later changes. */
    async load(opening = false) {
        const { timeline } = this;
        const { info, row, log } = timeline;
        const unchanged = row.head >= log.high && changesOf(row) === this.#changes;
        const isCurrent = info && unchanged && !info.restricted_until; // a restriction ends without an entry
        if (opening && isCurrent)
            return this.take(info);
        if (opening)
            this.#due = timeline.log.high;
        const again = ({ code }) => code === "timeout" && timeline.opened && timeline.client.state.phase === "online" && void this.load();
        await this.#read(opening).catch(again);
    }
    /** Called with the new entries, once the log has them. */
    notice(entries) {
        const { timeline } = this;
        if (!timeline.opened || !entries.some((entry) => outdatesInfo(entry, timeline)))
            return;
        this.#due = timeline.log.high;
        this.#timer ??= setTimeout(() => {
            this.#timer = undefined;
            void this.load();
        }, timeline.crowded ? Math.random() * crowdPause : pause);
    }
    /** Repeats a read that a lost connection has prevented. */
    catchUp() {
        if ((this.timeline.info?.head ?? -1) < this.#due)
            void this.load();
    }
    /** Makes the next opening read again, because the history may have been replaced. */
    forget() {
        this.#changes = -1;
    }
    stop() {
        clearTimeout(this.#timer);
        this.#timer = undefined;
    }
}
