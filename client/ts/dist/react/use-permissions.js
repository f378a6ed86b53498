"use client";
import { useSyncExternalStore } from "react";
import { permissionsOf, standingOf } from "../access.js";
import { grantsOf } from "../state/grants.js";
import { perClient, Store } from "../state/store.js";
import { timelineOf } from "../timeline.js";
import { useChat } from "./provider.js";
import { unknownGrants } from "./use-grants.js";
const storesOf = /* @__PURE__ */ perClient(() => new Map());
/** Returns what the user may do in a conversation, and loads its timeline. The result is the same object until a permission changes. */
export function usePermissions(conv) {
    const client = useChat();
    const stores = storesOf(client);
    if (!stores.has(conv))
        stores.set(conv, createStore(client, conv));
    const { subscribe, getSnapshot, initial } = stores.get(conv);
    return useSyncExternalStore(subscribe, getSnapshot, () => initial);
}
/** All messages of a conversation share one store, so that a change is evaluated once. */
function createStore(client, conv) {
    const [grants, timeline] = [grantsOf(client), timelineOf(client, conv)];
    const initial = permissionsOf(unknownGrants, standingOf(unknownGrants, conv, {}));
    let latest = initial;
    const evaluate = () => {
        const next = permissionsOf(grants.getSnapshot(), standingOf(grants.getSnapshot(), conv, timeline.getSnapshot()));
        return JSON.stringify(next) === JSON.stringify(latest) ? latest : (latest = next);
    };
    const store = new Store(initial, () => {
        const update = () => store.publish(evaluate());
        update();
        return [grants, timeline].map((source) => source.subscribe(update));
    });
    return { initial, subscribe: (listener) => store.subscribe(listener), getSnapshot: () => (store.running ? store.snapshot : evaluate()) };
}
