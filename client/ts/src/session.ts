import { baseURL } from "./address.js";
import { ChatError } from "./errors.js";
import { http, type HttpRequest } from "./http.js";
import { newID, serviceTime } from "./ids.js";
import { Nodes } from "./nodes.js";
import { MemoryStorage, type Storage } from "./storage.js";

export interface Credentials {
  user: string;
  password: string;
  /** What the list of the user's sessions calls this device. */
  device_name?: string;
}

/** What the service gives for a password, and for a refresh token. */
interface Grant {
  user: string;
  device: string;
  token: string;
  expires_ms: number;
  refresh_token: string;
}

type Address = string | Nodes;

function call<T>(node: Address, method: string, path: string, request: HttpRequest): Promise<T> {
  return node instanceof Nodes ? node.http(method, path, request) : http(baseURL(node), method, path, request);
}

const key = "session";
const renewBefore = 60_000; // of the end of a token

/** A user who is signed in with a password. All tabs that share the storage share the session. */
export class Session {
  /** False when the storage has refused the session, which then lasts only as long as this object. */
  stored = true;
  /** The base URL of the node where the session was opened. */
  readonly node: string;

  private renewing: Promise<void> | undefined;

  private constructor(
    private readonly address: Address,
    private grant: Grant,
    private readonly storage: Storage,
  ) {
    this.node = address instanceof Nodes ? address.current : baseURL(address);
  }

  /** Signs in. The storage keeps the session for `Session.saved`. */
  static signIn(node: Address, credentials: Credentials, storage?: Storage): Promise<Session> {
    return Session.open(node, "/v1/login", { body: credentials }, storage);
  }

  /**
   * Makes an account, with an invitation where the service asks for one, and signs in. `join`, the CONVERSATION/CODE of a link,
   * serves as an invitation, and makes the user a member. `name` is what others see.
   */
  static register(node: Address, account: Credentials & { invitation?: string; join?: string; name?: string }, storage?: Storage): Promise<Session> {
    return Session.open(node, "/v1/register", { body: account, key: newID() }, storage);
  }

  /** Signs in by the ticket of a link, which holds once. Some links let the user choose a new password. */
  static byTicket(node: Address, use: { ticket: string; new_password?: string; device_name?: string }, storage?: Storage): Promise<Session> {
    return Session.open(node, "/v1/ticket", { body: use, key: newID() }, storage);
  }

  private static async open(node: Address, path: string, request: HttpRequest, storage: Storage = new MemoryStorage()): Promise<Session> {
    const session = new Session(node, await call<Grant>(node, "POST", path, request), storage);
    await session.store();
    return session;
  }

  /** The session that the storage has from an earlier visit. */
  static async saved(node: Address, storage: Storage): Promise<Session | undefined> {
    const grant = (await storage.get(key)) as Grant | undefined;
    return grant && new Session(node, grant, storage);
  }

  get user(): string {
    return this.grant.user;
  }

  get device(): string {
    return this.grant.device;
  }

  /** A token that holds for a while; a new one in any case when the service refused the last. */
  async token(refused = false): Promise<string> {
    if (refused || this.grant.expires_ms - serviceTime() < renewBefore) {
      this.renewing ??= this.exclusively(() => this.renew()).finally(() => (this.renewing = undefined));
      await this.renewing;
    }
    return this.grant.token;
  }

  /** Calls a route of the service as this user. */
  async http<T>(method: string, path: string, body?: unknown): Promise<T> {
    return call<T>(this.address, method, path, { token: await this.token(), body });
  }

  /** Ends the session in all tabs. Throws when the service could not be told; here it has ended all the same. */
  async signOut(): Promise<void> {
    const { refresh_token } = await this.saved().catch(() => this.grant);
    await this.unstore();
    await call(this.address, "POST", "/v1/logout", { body: { refresh_token } });
  }

  /**
   * Exchanges the refresh token. Each can be exchanged once, and one that is much older ends the
   * session, so another tab that was faster is looked for in the storage.
   */
  private async renew(): Promise<void> {
    const used = this.grant;
    const saved = await this.saved();
    if (saved.refresh_token !== used.refresh_token) {
      this.grant = saved;
      if (saved.expires_ms - serviceTime() >= renewBefore) return;
    }
    const { refresh_token } = this.grant;
    try {
      const grant = await call<Grant>(this.address, "POST", "/v1/refresh", { body: { refresh_token } });
      if (grant.user !== this.user) throw new ChatError("unauthenticated", `the token belongs to ${grant.user}, not to ${this.user}`);
      this.grant = grant;
      await this.store();
    } catch (error) {
      if (!(error instanceof ChatError) || error.code !== "unauthenticated") throw error;
      const newer = await this.saved();
      if (newer.refresh_token === refresh_token) {
        await this.unstore();
        throw error;
      }
      this.grant = newer;
    }
  }

  /** The service has acted by now: a name is taken, a ticket or a token used up. So a storage that fails must not lose the grant. */
  private async store(): Promise<void> {
    try {
      await this.storage.set(key, this.grant);
      this.stored = true;
    } catch {
      this.stored = false;
      await this.unstore(); // a tab that used the old refresh token would end the session
    }
  }

  private async unstore(): Promise<void> {
    await this.storage.delete(key).catch(() => {});
  }

  private async saved(): Promise<Grant> {
    if (!this.stored) return this.grant;
    const saved = (await this.storage.get(key).catch(() => this.grant)) as Grant | undefined;
    if (!saved || saved.user !== this.user) throw new ChatError("unauthenticated", "the user has signed out");
    return saved;
  }

  /** Runs work while no other tab does. Browsers have locks with HTTPS and on localhost. */
  private async exclusively(work: () => Promise<void>): Promise<void> {
    let running: Promise<void> | undefined;
    // The request is refused where the site may store nothing.
    await globalThis.navigator?.locks?.request("chatnode session", () => (running = work())).catch(() => {});
    await (running ?? work());
  }
}
