"use client";
import { createContext, createElement, useCallback, useContext, useEffect, useMemo, useState, useSyncExternalStore } from "react";
import { reportIdleness } from "../activity.js";
import { createClient } from "../create.js";
import { ChatError } from "../errors.js";
import { inboxOf } from "../state/inbox.js";
import { peopleOf } from "../state/people.js";
import { openTabs } from "../state/tabs.js";
// Hydration must see the same snapshots as the server did, even if a store has loaded in the meantime.
const initialInbox = { status: "loading", rows: [], unread: 0 };
const initialConnection = { phase: "connecting", since: 0 };
const signInAgain = /* @__PURE__ */ new ChatError("unauthenticated", "the user has signed out");
const ClientContext = /* @__PURE__ */ createContext(undefined);
export function ChatProvider({ children, ...props }) {
    const { client: given, url, user, token } = props;
    if (!url && !("client" in props))
        throw new Error("ChatProvider requires either client, or url and user.");
    const identity = given ?? (url && user ? `${user} ${String(url)}` : undefined);
    const [held, hold] = useState(() => provide(props, identity));
    if (held.identity !== identity)
        hold(provide(props, identity, held));
    const { client, latest } = held;
    useEffect(() => {
        if (!latest)
            return;
        const replaced = typeof token === "string" && token !== latest.token;
        latest.token = token;
        if (replaced && client.state.phase !== "online")
            client.reconnect();
    }, [client, latest, token]);
    useEffect(() => {
        if (!held.identity)
            return undefined;
        client.start();
        const stopReporting = reportIdleness(client);
        const tabs = openTabs(client, ({ signedOut }) => {
            if (!signedOut || client.state.phase === "closed")
                return; // the tab that signs out also gets the message
            client.link.tokens.setDenied(true);
            client.close();
        });
        return () => {
            stopReporting();
            tabs.close();
            if (latest)
                client.stop();
        };
    }, [held]);
    return createElement(ClientContext.Provider, { value: client, key: held.generation }, children);
}
function provide({ url, token, client: _client, ...options }, identity, old) {
    const replacesUser = !!identity && !!old?.signedIn && identity !== old.signedIn;
    const common = { identity, signedIn: identity ?? old?.signedIn, generation: (old?.generation ?? 0) + Number(replacesUser) };
    if (typeof identity === "object")
        return { ...common, client: identity };
    if (!identity) {
        const client = createClient("http://localhost", { token: "none" });
        client.close();
        return { ...common, client };
    }
    const latest = { token };
    const current = (refused) => (typeof latest.token === "function" ? latest.token(refused) : latest.token);
    return { ...common, latest, client: createClient(url, { ...options, token: token === undefined ? undefined : current }) };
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
/**
 * Returns whether the user's data must leave the screen. `error` is set if the application may not know that yet, because the user has
 * signed out elsewhere, or someone else has signed in.
 */
export function useSignOut() {
    const { tokens } = useChat().link;
    const subscribe = useCallback((listener) => tokens.listen(listener), [tokens]);
    const elsewhere = useSyncExternalStore(subscribe, () => tokens.signedOut, () => false);
    return { signedOut: useConnection().phase === "closed" || elsewhere, error: elsewhere ? signInAgain : undefined };
}
/** Returns the user's conversations, with their last messages and unread counts. `filter` can be a new object in each render. */
export function useInbox(filter) {
    const inbox = inboxOf(useChat(), filter);
    const state = useSyncExternalStore(inbox.subscribe, inbox.getSnapshot, () => initialInbox);
    const { signedOut, error } = useSignOut();
    return useMemo(() => (signedOut ? { ...state, rows: [], unread: 0, ...(error && { status: "failed", error }) } : state), [state, signedOut, error]);
}
/** Returns a user's profile. With `presence`, it also watches the presence: as a member of `conv`, or as a partner in a direct conversation. */
export function usePerson(user, { presence = false, conv = "" } = {}) {
    const people = peopleOf(useChat());
    const unknown = useMemo(() => ({ user, name: user, presence: { state: "unknown" } }), [user]);
    useEffect(() => (user ? people.track(user, { presence, conv }) : undefined), [people, user, presence, conv]);
    return useSyncExternalStore(people.subscribe, () => people.getSnapshot().get(user) ?? unknown, () => unknown);
}
