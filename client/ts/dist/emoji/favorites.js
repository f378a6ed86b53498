import { isPrivate } from "../message.js";
import { caches } from "../state/cache.js";
import { accountMay } from "../state/grants.js";
import { onConnected, perClient, Store } from "../state/store.js";
/** The number of favorites that a menu offers as quick reactions. */
export const quickMax = 6;
/** The favorites of a new user. */
export const defaultFavorites = ["👍", "❤️", "😂", "🙏", "🎉", "👀"];
const key = "emoji";
const keptMax = 28; // four rows of a picker
const picksMax = 100;
const decay = 0.97; // of all scores with each pick, so that recent picks eventually win
const savePause = 1000; // ms
/** Returns the scores after one more pick. */
export function withPick(scores, picked) {
    const next = new Map(scores.map(([sign, score]) => [sign, Math.round(score * decay * 1000) / 1000]));
    const score = (next.get(picked) ?? 0) + 1;
    next.delete(picked);
    const all = [[picked, score], ...[...next].slice(0, keptMax - 1)];
    return all.sort((a, b) => b[1] - a[1]);
}
/** Validates the setting, which any of the user's programs may have written. */
const scoresOf = (value) => (Array.isArray(value) ? value : []).filter((row) => typeof row?.[0] === "string" && row[0].length <= 64 && row[1] >= 0).slice(0, keptMax);
/** Returns the favorite emoji of a client's user. */
export const favoritesOf = /* @__PURE__ */ perClient((client) => new Favorites(client));
/** The user's favorite emoji. If the token cannot change settings, they stay on the device. */
export class Favorites {
    client;
    #running = new Store(undefined, () => this.#run());
    #saved = [];
    #picks = []; // not saved yet
    #queue;
    #timer;
    constructor(client) {
        this.client = client;
    }
    /** Keeps the favorites up to date until the returned function is called. */
    sync() {
        return this.#running.subscribe(() => { });
    }
    /** Returns at least six emoji, the most frequent first. */
    list() {
        return [...new Set([...this.#picks.reduce(withPick, this.#saved).map(([sign]) => sign), ...defaultFavorites])].slice(0, keptMax);
    }
    /** Counts a pick, unless the conversation is encrypted: the server must not learn what is picked there. */
    count(sign, conv) {
        if (isPrivate(conv))
            return;
        this.#picks = [...this.#picks.slice(-picksMax), sign];
        clearTimeout(this.#timer);
        this.#timer = setTimeout(this.#refresh, savePause);
    }
    #run() {
        this.#refresh();
        globalThis.addEventListener?.("focus", this.#refresh);
        return [onConnected(this.client, this.#refresh), () => globalThis.removeEventListener?.("focus", this.#refresh)];
    }
    #refresh = () => {
        this.#queue ??= Promise.resolve(caches.get(this.client)?.get(key)).then((cached) => void (this.#saved = scoresOf(cached)));
        this.#queue = this.#queue.then(() => this.#exchange()).catch(() => { }); // the picks wait for the next attempt
    };
    /** Adds the picks to the server's current scores, which include those of other devices. */
    async #exchange() {
        const { client } = this;
        if (client.state.phase !== "online")
            return;
        const shared = accountMay(client).editProfile;
        const current = shared ? scoresOf((await client.http("GET", "/v1/settings")).settings.emoji) : this.#saved;
        const counted = this.#picks;
        const next = counted.reduce(withPick, current);
        if (shared && counted.length)
            await client.http("PUT", "/v1/settings/emoji", next);
        this.#saved = next;
        this.#picks = this.#picks.slice(counted.length);
        await caches.get(client)?.set(key, next);
    }
}
