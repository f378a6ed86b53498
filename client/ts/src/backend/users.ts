import type { Profile } from "../people.js";
import type { Data, FeedFilter, FeedPage } from "../protocol.js";
import { path, type Requester } from "./request.js";

/** A user as administrators see them. */
export interface User {
  /** The user's ID. */
  user: string;
  /** `account` has a password, `bot` has API keys, and `token` authenticates with tokens from an application or an identity provider. */
  kind: "account" | "bot" | "token";
  /** The display name. Only {@link Users.list} returns it. */
  name?: string;
  /** An email address. Only {@link Users.list} returns it. */
  email?: string;
  /** The user is a full administrator. */
  admin?: boolean;
  /** The user's operator roles. */
  roles?: string[];
  /** The user can use only the conversations that they were added to. */
  guest?: boolean;
  /** The user has a second factor. */
  two_factor?: boolean;
  /** The user cannot connect. */
  disabled?: boolean;
  /** The user has been deleted, and only the ID remains reserved. */
  deleted?: boolean;
  /** The progress of deleting the user's messages, after {@link Users.delete} with `erase`. */
  erasure?: "running" | "done";
  /** Up to 10 conversations in which the running erasure has not begun. Lists of users omit it. */
  erasure_pending?: string[];
  /** When the user was created, in Unix milliseconds. */
  created_ms?: number;
}

/** A user's session on one device, or an API key of a bot. */
export interface UserSession {
  /** The device ID, which identifies the session. */
  device: string;
  /** The name of the device or of the API key. */
  device_name?: string;
  /** When the session began, in Unix milliseconds. */
  opened_ms: number;
  /** When the session was last renewed, in Unix milliseconds. */
  renewed_ms: number;
  /** The scopes of an API key. */
  scopes?: string[];
}

/** Selects the users that {@link Users.list} yields. */
export interface UserSearch {
  /** Words that must occur in the user ID, the display name or an email address. */
  text?: string;
  /** Restricts the list to one status or type of account. */
  filter?: "active" | "disabled" | "deleted" | "admins" | "bots";
}

const users = "/v1/admin/users";

/** Manages accounts, profiles and sessions. Use it as `backend.users`. */
export class Users {
  constructor(private readonly api: Requester) {}

  /** Returns one user, or undefined if the user has never connected and has no account. */
  async get(user: string): Promise<User | undefined> {
    const { users: found } = await this.api.request<{ users: User[] }>("GET", users, { query: { user } });
    return found.find((one) => one.user === user);
  }

  /** Yields the matching users in the order of their IDs, after the user whose ID equals the text. */
  async *list({ text, filter }: UserSearch = {}): AsyncGenerator<User> {
    let page: string | undefined;
    do {
      const query = { q: text, filter, limit: 200, page };
      const found: { users: User[]; next?: string } = await this.api.request("GET", users, { query });
      yield* found.users;
      page = found.next;
    } while (page);
  }

  /** Makes a user a full administrator. */
  async makeAdmin(user: string): Promise<void> {
    await this.api.request("POST", `${users}/admin`, { body: { user, admin: true }, idempotent: true });
  }

  /** Replaces a user's administrative rights with operator roles. An empty list revokes all of them. A user who loses a right is signed out. */
  async setRoles(user: string, roles: ("read" | "operate" | "backup")[]): Promise<void> {
    await this.api.request("POST", `${users}/admin`, { body: { user, roles }, idempotent: true });
  }

  /** Creates an account with a password. It is never an administrator. Users who get their tokens from the application need no account. */
  create(user: string, password: string): Promise<User> {
    return this.api.request("POST", users, { body: { user, password, admin: false } });
  }

  /**
   * Sends a single-use invitation to register, which is valid for `ttl` seconds: three days by default, and at most 30.
   * `locale` is the language of the email. It requires email settings.
   */
  async inviteByEmail(to: string, { locale, ttl = 3 * 86400 }: { locale?: string; ttl?: number } = {}): Promise<void> {
    await this.api.request("POST", "/v1/admin/invitations/email", { body: { to, locale, ttl_seconds: ttl } });
  }

  /** Creates a bot, or another API key for an existing bot, and returns the key. `scopes` may list `read`, `send` and `manage`; the default is all. */
  createBot(user: string, scopes?: string[]): Promise<string> {
    return this.createAPIKey(user, "", scopes);
  }

  /** Like {@link createBot}, but gives the key a name. {@link sessions} lists a bot's keys, and {@link revokeSession} revokes one. */
  async createAPIKey(bot: string, name: string, scopes?: string[]): Promise<string> {
    return (await this.api.request<{ key: string }>("POST", users, { body: { user: bot, bot: true, key_name: name, scopes } })).key;
  }

  /** Sets a new password and signs the user out everywhere. The user must verify their email addresses again. */
  async resetPassword(user: string, password: string): Promise<void> {
    await this.api.request("POST", `${users}/reset`, { body: { user, password }, idempotent: true });
  }

  /** Removes a user's second factors and recovery codes, and signs the user out everywhere. */
  async resetTwoFactor(user: string): Promise<void> {
    await this.api.request("POST", `${users}/two-factor/reset`, { body: { user }, idempotent: true });
  }

  /** Suspends a user who is not an administrator: the user's connections close and their tokens stop working. */
  async disable(user: string): Promise<void> {
    await this.api.request("POST", `${users}/disable`, { body: { user, disabled: true }, idempotent: true, asApp: true });
  }

  /** Reverses {@link disable}. */
  async enable(user: string): Promise<void> {
    await this.api.request("POST", `${users}/disable`, { body: { user, disabled: false }, idempotent: true, asApp: true });
  }

  /** Converts a user, who need not have connected yet, to a guest or back to a member. */
  async setGuest(user: string, guest: boolean): Promise<void> {
    await this.api.request("POST", `${users}/guest`, { body: { user, guest }, idempotent: true, asApp: true });
  }

  /** Permanently deletes a user who is not an administrator. With `erase`, the user's messages and reactions are deleted too, in the background. */
  async delete(user: string, { erase = false } = {}): Promise<void> {
    await this.api.request("POST", `${users}/delete`, { body: { user, erase }, idempotent: true, asApp: true });
  }

  /** Lists a user's sessions, or the API keys of a bot. */
  async sessions(user: string): Promise<UserSession[]> {
    return (await this.api.request<{ sessions: UserSession[] }>("GET", `${users}/sessions`, { query: { user } })).sessions;
  }

  /** Revokes one session or API key. */
  async revokeSession(user: string, device: string): Promise<void> {
    await this.api.request("POST", `${users}/sessions/end`, { body: { user, device }, idempotent: true });
  }

  /**
   * Returns a page of a user's conversation list, with the unread counts, most recently active first. For the next page, pass `before` from the result.
   * Requires the `secret` option. `filter` can leave a page empty although more follow.
   */
  conversations(user: string, { before, limit, filter }: { before?: string; limit?: number; filter?: FeedFilter } = {}): Promise<FeedPage> {
    const query = { before, limit, ...filter, data: JSON.stringify(filter?.data), convs: filter?.convs?.join() };
    return this.api.request("GET", "/v1/feed", { query, user });
  }

  /** Returns a user's public profile. */
  async profile(user: string): Promise<Profile> {
    return this.api.request("GET", path`/v1/users/${user}`);
  }

  /** Changes the given fields of a user's profile, and keeps the others. An empty string clears a field. Requires the `secret` option. */
  async setProfile(user: string, profile: Pick<Profile, "name" | "about" | "avatar" | "data">): Promise<void> {
    const { name, about, avatar, data } = profile;
    await this.api.request("PUT", "/v1/profile", { body: { name, about, avatar, data }, user, idempotent: true });
  }

  /** Replaces only the custom data of a user's profile. An empty object removes it. Requires the `secret` option. */
  async setProfileData(user: string, data: Data): Promise<void> {
    await this.api.request("PUT", "/v1/profile/data", { body: { data }, user, idempotent: true });
  }
}
