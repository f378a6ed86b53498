import { accountPermissionsOf } from "../access.js";
import { claimsOf } from "../tokens.js";
import { caches } from "./cache.js";
import { onConnected, perClient } from "./store.js";
import { Observable } from "./observable.js";
const key = "can";
/** Returns the store of what the server and the token allow a client. */
export const grantsOf = /* @__PURE__ */ perClient((client) => new GrantsStore(client));
/** The server's features and the token's permissions. After an offline start, they are those of the last connection. */
export class GrantsStore {
    client;
    #changes = new Observable();
    #grants = { user: "", features: [], guest: false };
    #sources = [];
    #cached;
    #started = false;
    constructor(client) {
        this.client = client;
    }
    /** Returns the same object until the grants change. It is up to date even without subscribers. */
    getSnapshot = () => {
        const { known, user, link } = this.client;
        const token = link.tokens.checked;
        const sources = [known, token, this.#cached];
        if (sources.every((source, i) => source === this.#sources[i]))
            return this.#grants;
        this.#sources = sources;
        const claim = token ? claimsOf(token).chatnode_can : this.#cached;
        const can = claim?.confined ?? claim;
        const grants = { user, features: known?.features ?? [], guest: !!known?.guest, can: Array.isArray(can) ? can : undefined };
        if (JSON.stringify(grants) !== JSON.stringify(this.#grants))
            this.#grants = grants;
        return this.#grants;
    };
    /** Calls `listener` when the grants may have changed, and returns a function that removes it. */
    subscribe = (listener) => {
        if (!this.#started)
            this.#start();
        return this.#changes.listen(() => listener());
    };
    /** The store never stops, because it holds nothing that outlives the client. */
    #start() {
        const { client } = this;
        const cache = caches.get(client);
        const changed = () => {
            if (client.welcome)
                void cache?.set(key, this.getSnapshot().can ?? null);
            this.#changes.changed();
        };
        this.#started = true;
        onConnected(client, changed);
        client.link.tokens.listen(changed);
        void cache?.get(key).then((can) => {
            this.#cached = can;
            changed();
        });
    }
}
/** Returns what the user may do outside of a conversation at the moment. */
export const accountMay = (client) => accountPermissionsOf(grantsOf(client).getSnapshot());
