import { caches } from "../state/cache.js";
import { Observable } from "../state/observable.js";
import { onConnected, perClient } from "../state/store.js";
import { customNamesIn } from "./custom-names.js";
const key = "custom-emoji";
const lifetime = 60_000; // ms after which a name or the list is read again when it is used
const namesPerRequest = 25; // keeps the URL short enough for proxies
const largeMax = 6; // emoji in a message without other text
const cachedMax = 200; // names
/** Returns the custom emoji of a client. */
export const customEmojiOf = /* @__PURE__ */ perClient((client) => new CustomEmoji(client));
/** Resolves the names of custom emoji. */
export class CustomEmoji {
    client;
    #changes = new Observable();
    #known = new Map(); // includes the names that are not emoji
    #wanted = new Set();
    #list;
    #version = 0;
    #started = false;
    constructor(client) {
        this.client = client;
    }
    /** Returns a number that changes whenever the results of {@link rangesIn} do. */
    getSnapshot = () => this.#version;
    /** Calls `listener` after every change, and returns a function that removes it. */
    subscribe = (listener) => {
        if (!this.#started)
            void this.#start();
        return this.#changes.listen(listener);
    };
    /** Returns the known custom emoji in a text, and looks up its other names. */
    rangesIn(text) {
        const found = customNamesIn(text).flatMap((range) => {
            const url = this.#urlOf(range.name);
            return url ? { ...range, url } : [];
        });
        const large = found.length <= largeMax && text.replace(/\s/g, "") === found.map(({ name }) => `:${name}:`).join("");
        return found.map((range) => ({ ...range, large }));
    }
    /** Returns all custom emoji. */
    all() {
        if (!this.#list || Date.now() - this.#list.time > lifetime)
            this.#list = { emoji: this.#readAll(), time: Date.now() };
        return this.#list.emoji;
    }
    async #start() {
        this.#started = true;
        onConnected(this.client, () => void this.#lookUp());
        const cached = (await caches.get(this.client)?.get(key)) ?? [];
        for (const { name, url } of cached)
            if (!this.#known.get(name)?.time)
                this.#known.set(name, { url, time: 0 });
        if (cached.length)
            this.#changed();
    }
    async #readAll() {
        const all = [];
        try {
            for (let next = ""; next !== undefined;) {
                const page = await this.client.http("GET", `/v1/emoji?page=${encodeURIComponent(next)}`);
                all.push(...page.emoji);
                next = page.next;
            }
        }
        catch (error) {
            this.#list = undefined;
            throw error;
        }
        this.#learn([...this.#known.keys()], all);
        return all;
    }
    #urlOf(name) {
        const { url, time = 0 } = this.#known.get(name) ?? {};
        if (Date.now() - time > lifetime) {
            this.#wanted.add(name);
            if (this.client.welcome)
                queueMicrotask(() => void this.#lookUp());
        }
        return url;
    }
    async #lookUp() {
        if (!this.client.welcome)
            return;
        const names = [...this.#wanted];
        const stamp = (name, time) => this.#known.set(name, { ...this.#known.get(name), time });
        this.#wanted.clear();
        for (const name of names)
            stamp(name, Date.now());
        for (let i = 0; i < names.length; i += namesPerRequest) {
            const some = names.slice(i, i + namesPerRequest);
            try {
                const { emoji } = await this.client.http("GET", `/v1/emoji?names=${some.map(encodeURIComponent).join()}`);
                this.#learn(some, emoji);
            }
            catch {
                // The next use or connection tries again.
                for (const name of names.slice(i)) {
                    stamp(name, 0);
                    this.#wanted.add(name);
                }
                return;
            }
        }
    }
    /** `asked` are the names that the response covers. */
    #learn(asked, found) {
        const urls = new Map(found.map(({ name, url }) => [name, url]));
        const changed = asked.some((name) => this.#known.get(name)?.url !== urls.get(name));
        for (const name of [...asked, ...urls.keys()])
            this.#known.set(name, { url: urls.get(name), time: Date.now() });
        if (!changed)
            return;
        void caches.get(this.client)?.set(key, [...this.#known].flatMap(([name, { url }]) => (url ? { name, url } : [])).slice(0, cachedMax));
        this.#changed();
    }
    #changed() {
        this.#version++;
        this.#changes.changed();
    }
}
