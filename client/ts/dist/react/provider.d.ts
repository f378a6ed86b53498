import type { ReactElement, ReactNode } from "react";
import type { Client } from "../client.js";
import { type ClientOptions } from "../create.js";
import { ChatError } from "../errors.js";
import type { State } from "../link.js";
import type { Nodes } from "../nodes.js";
import type { InboxFilter } from "../state/inbox-filter.js";
import { type InboxState } from "../state/inbox.js";
import { type PersonState } from "../state/people.js";
/** The props of a {@link ChatProvider} that creates its own client. It reads the options once, except for `url`, `user` and `token`. */
export interface ConnectionProps extends ClientOptions {
    /** The address of a node, or several for failover. */
    url: string | string[] | Nodes;
    /** The ID of the token's user. */
    user: string;
    client?: undefined;
}
/** The props of {@link ChatProvider}: either a `client`, or `url`, `user` and the other options of `createClient`. */
export type ChatProviderProps = ({
    client: Client;
} | ConnectionProps) & {
    children?: ReactNode;
};
/** The props of {@link ChatProvider} in an application whose user may not be signed in. */
export type OptionalUserProps = ({
    client: Client | null | undefined;
} | (Omit<ConnectionProps, "user"> & {
    user: string | null | undefined;
})) & {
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
export declare function ChatProvider(props: OptionalUserProps): ReactElement;
export declare function ChatProvider(props: ChatProviderProps): ReactElement;
/** Returns the client of the nearest {@link ChatProvider}. */
export declare function useChat(): Client;
/** Returns the state of the connection. */
export declare function useConnection(): State;
/**
 * Returns whether the user's data must leave the screen. `error` is set if the application may not know that yet, because the user has
 * signed out elsewhere, or someone else has signed in.
 */
export declare function useSignOut(): {
    signedOut: boolean;
    error?: ChatError;
};
/** Returns the user's conversations, with their last messages and unread counts. `filter` can be a new object in each render. */
export declare function useInbox(filter?: InboxFilter): InboxState;
/** Returns a user's profile. With `presence`, it also watches the presence: as a member of `conv`, or as a partner in a direct conversation. */
export declare function usePerson(user: string, { presence, conv }?: {
    conv?: string | undefined;
    presence?: boolean | undefined;
}): PersonState;
