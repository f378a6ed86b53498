"use client";
import { createContext, createElement, useCallback, useContext, useEffect, useMemo, useState, useSyncExternalStore } from "react";
import type { ReactElement, ReactNode } from "react";
import { reportIdleness } from "../activity.js";
import type { Client } from "../client.js";
import { createClient, type ClientOptions } from "../create.js";
import { ChatError } from "../errors.js";
import type { State } from "../link.js";
import type { Nodes } from "../nodes.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import { inboxOf, type InboxState } from "../state/inbox.js";
import { peopleOf, type PersonState } from "../state/people.js";
import { openTabs } from "../state/tabs.js";

/** The props of a {@link ChatProvider} that creates its own client. It reads the options once, except for `url`, `user` and `token`. */
export interface ConnectionProps extends ClientOptions {
  /** The address of a node, or several for failover. */
  url: string | string[] | Nodes;
  /** The ID of the token's user. */
  user: string;
  client?: undefined;
}

/** The props of {@link ChatProvider}: either a `client`, or `url`, `user` and the other options of `createClient`. */
export type ChatProviderProps = ({ client: Client } | ConnectionProps) & { children?: ReactNode };

// Hydration must see the same snapshots as the server did, even if a store has loaded in the meantime.
const initialInbox: InboxState = { status: "loading", rows: [], unread: 0 };
const initialConnection: State = { phase: "connecting", since: 0 };

const signInAgain = /* @__PURE__ */ new ChatError("unauthenticated", "the user has signed out");

const ClientContext = /* @__PURE__ */ createContext<Client | undefined>(undefined);

/** The props of {@link ChatProvider} in an application whose user may not be signed in. */
export type OptionalUserProps = ({ client: Client | null | undefined } | (Omit<ConnectionProps, "user"> & { user: string | null | undefined })) & {
  children?: ReactNode;
};

/**
 * Provides a client to the hooks and components below it, and starts it. A client that the provider created stops when it unmounts, and is
 * replaced when `url` or `user` changes. A `client` from the props keeps running.
 *
 * Without a user or a client, the children get a closed client that has no data. They keep their state when a user signs in, unless another
 * user was signed in before.
 *
 * @example
 * ```tsx
 * <ChatProvider url="http://127.0.0.1:7400" user="ann" token={fetchToken} storage={new BrowserStorage()}>
 *   <Chat />
 * </ChatProvider>
 * ```
 */
export function ChatProvider(props: OptionalUserProps): ReactElement;
export function ChatProvider(props: ChatProviderProps): ReactElement;
export function ChatProvider({ children, ...props }: ChatProviderProps | OptionalUserProps): ReactElement {
  const { client: given, url, user, token } = props as Partial<ConnectionProps> | (Partial<Omit<ConnectionProps, "client">> & { client: Client });
  if (!url && !("client" in props)) throw new Error("ChatProvider requires either client, or url and user.");
  const identity = given ?? (url && user ? `${user} ${String(url)}` : undefined);
  const [held, hold] = useState(() => provide(props as ConnectionProps, identity));
  if (held.identity !== identity) hold(provide(props as ConnectionProps, identity, held));
  const { client, latest } = held;
  useEffect(() => {
    if (!latest) return;
    const replaced = typeof token === "string" && token !== latest.token;
    latest.token = token;
    if (replaced && client.state.phase !== "online") client.reconnect();
  }, [client, latest, token]);
  useEffect(() => {
    if (!held.identity) return undefined;
    client.start();
    const stopReporting = reportIdleness(client);
    const tabs = openTabs(client, ({ signedOut }) => {
      if (!signedOut || client.state.phase === "closed") return; // the tab that signs out also gets the message
      client.link.tokens.setDenied(true);
      client.close();
    });
    return () => {
      stopReporting();
      tabs.close();
      if (latest) client.stop();
    };
  }, [held]);
  return createElement(ClientContext.Provider, { value: client, key: held.generation }, children);
}

/** What a provider holds until its user changes. */
interface Provided {
  /** The client from the props, or the user and the address. It is undefined while nobody is signed in. */
  identity: Client | string | undefined;
  /** The last identity that was not undefined. */
  signedIn: Client | string | undefined;
  /** Grows when the children must forget the previous user. */
  generation: number;
  client: Client;
  /** The current token, if the provider created the client. Each client has its own, so that it never gets the next user's. */
  latest?: Pick<ClientOptions, "token">;
}

function provide({ url, token, client: _client, ...options }: ConnectionProps, identity: Provided["identity"], old?: Provided): Provided {
  const replacesUser = !!identity && !!old?.signedIn && identity !== old.signedIn;
  const common = { identity, signedIn: identity ?? old?.signedIn, generation: (old?.generation ?? 0) + Number(replacesUser) };
  if (typeof identity === "object") return { ...common, client: identity };
  if (!identity) {
    const client = createClient("http://localhost", { token: "none" });
    client.close();
    return { ...common, client };
  }
  const latest = { token };
  const current = (refused: boolean) => (typeof latest.token === "function" ? latest.token(refused) : latest.token!);
  return { ...common, latest, client: createClient(url, { ...options, token: token === undefined ? undefined : current }) };
}

/** Returns the client of the nearest {@link ChatProvider}. */
export function useChat(): Client {
  const client = useContext(ClientContext);
  if (!client) throw new Error("chatnode's hooks and components must be rendered inside a ChatProvider");
  return client;
}

/** Returns the state of the connection. */
export function useConnection(): State {
  const client = useChat();
  const subscribe = useCallback((listener: () => void) => client.on("state", listener), [client]);
  return useSyncExternalStore(subscribe, () => client.state, () => initialConnection);
}

/**
 * Returns whether the user's data must leave the screen. `error` is set if the application may not know that yet, because the user has
 * signed out elsewhere, or someone else has signed in.
 */
export function useSignOut(): { signedOut: boolean; error?: ChatError } {
  const { tokens } = useChat().link;
  const subscribe = useCallback((listener: () => void) => tokens.listen(listener), [tokens]);
  const elsewhere = useSyncExternalStore(subscribe, () => tokens.signedOut, () => false);
  return { signedOut: useConnection().phase === "closed" || elsewhere, error: elsewhere ? signInAgain : undefined };
}

/** Returns the user's conversations, with their last messages and unread counts. `filter` can be a new object in each render. */
export function useInbox(filter?: InboxFilter): InboxState {
  const inbox = inboxOf(useChat(), filter);
  const state = useSyncExternalStore(inbox.subscribe, inbox.getSnapshot, () => initialInbox);
  const { signedOut, error } = useSignOut();
  return useMemo(() => (signedOut ? { ...state, rows: [], unread: 0, ...(error && { status: "failed", error }) } : state), [state, signedOut, error]);
}

/** Returns a user's profile. With `presence`, it also watches the presence: as a member of `conv`, or as a partner in a direct conversation. */
export function usePerson(user: string, { presence = false, conv = "" } = {}): PersonState {
  const people = peopleOf(useChat());
  const unknown = useMemo<PersonState>(() => ({ user, name: user, presence: { state: "unknown" } }), [user]);
  useEffect(() => (user ? people.track(user, { presence, conv }) : undefined), [people, user, presence, conv]);
  return useSyncExternalStore(people.subscribe, () => people.getSnapshot().get(user) ?? unknown, () => unknown);
}
