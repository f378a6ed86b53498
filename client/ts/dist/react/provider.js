"use client";
import { createContext, createElement, useCallback, useContext, useEffect, useMemo, useRef, useState, useSyncExternalStore } from "react";
import { reportIdleness } from "../activity.js";
import { createClient } from "../create.js";
import { inboxOf } from "../state/inbox.js";
import { peopleOf } from "../state/people.js";
// Hydration must see the same snapshots as the server did, even if a store has loaded in the meantime.
const initialInbox = { status: "loading", rows: [], unread: 0 };
const initialConnection = { phase: "connecting", since: 0 };
const ClientContext = /* @__PURE__ */ createContext(undefined);
/**
 * Provides a client to the hooks and components below it, and starts it. A client that the provider created stops when it unmounts, and is
 * replaced when `url` or `user` changes. That also resets the state of the children. A `client` from the props keeps running.
 *
 * @example
 * ```tsx
 * <ChatProvider url="http://127.0.0.1:7400" user="ann" token={fetchToken} storage={new BrowserStorage()}>
 *   <Chat />
 * </ChatProvider>
 * ```
 */
export function ChatProvider(props) {
    const { client, children } = props;
    useEffect(() => client?.start(), [client]);
    useEffect(() => client && reportIdleness(client), [client]);
    if (props.client)
        return createElement(ClientContext.Provider, { value: client, key: keyOf(props.client) }, children);
    if (!props.url || !props.user)
        throw new Error("ChatProvider requires either client, or url and user. Render it once the user is known.");
    return createElement(OwnClient, { ...props, key: `${props.user} ${String(props.url)}` });
}
const keys = new WeakMap();
let lastKey = 0;
function keyOf(client) {
    if (!keys.has(client))
        keys.set(client, ++lastKey);
    return keys.get(client);
}
function OwnClient({ url, token, children, ...options }) {
    const latest = useRef(token);
    const [client] = useState(() => {
        const current = (refused) => (typeof latest.current === "function" ? latest.current(refused) : latest.current);
        return createClient(url, { ...options, token: token === undefined ? undefined : current });
    });
    useEffect(() => {
        const replaced = typeof token === "string" && token !== latest.current;
        latest.current = token;
        if (replaced && client.state.phase !== "online")
            client.reconnect();
    }, [client, token]);
    useEffect(() => {
        client.start();
        return () => client.stop();
    }, [client]);
    useEffect(() => reportIdleness(client), [client]);
    return createElement(ClientContext.Provider, { value: client }, children);
}
/** Returns the client of the nearest {@link ChatProvider}. */
export function useChat() {
    const client = useContext(ClientContext);
    if (!client)
        throw new Error("chatnode's hooks and components must be rendered inside a ChatProvider");
    return client;
}
/** Returns the state of the connection. */
export function useConnection() {
    const client = useChat();
    const subscribe = useCallback((listener) => client.on("state", listener), [client]);
    return useSyncExternalStore(subscribe, () => client.state, () => initialConnection);
}
/** Returns the user's conversations, with their last messages and unread counts. `filter` can be a new object in each render. */
export function useInbox(filter) {
    const inbox = inboxOf(useChat(), filter);
    return useSyncExternalStore(inbox.subscribe, inbox.getSnapshot, () => initialInbox);
}
/** Returns a user's profile. With `presence`, it also watches the presence: as a member of `conv`, or as a partner in a direct conversation. */
export function usePerson(user, { presence = false, conv = "" } = {}) {
    const people = peopleOf(useChat());
    const unknown = useMemo(() => ({ user, name: user, presence: { state: "unknown" } }), [user]);
    useEffect(() => (user ? people.track(user, { presence, conv }) : undefined), [people, user, presence, conv]);
    return useSyncExternalStore(people.subscribe, () => people.getSnapshot().get(user) ?? unknown, () => unknown);
}
