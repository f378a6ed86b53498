import { ChatError } from "./errors.js";
import { serviceTime } from "./ids.js";
import { Observable } from "./state/observable.js";

const renewBefore = 50_000; // ms; a Session has a new token a little earlier

/**
 * Reuses an access token until shortly before it expires, and rejects the tokens of any user but the first. It notifies its listeners when
 * `checked` or `signedOut` changes.
 */
export class Tokens extends Observable {
  /** When the current token is due for renewal, in Unix milliseconds. A token without a readable expiry is never reused. */
  due = 0;
  /** The latest token that is known to be the user's. */
  checked = "";
  private token = "";
  private denied = false; // the source has said that nobody is signed in
  private foreign = false; // the last token that was checked is another user's

  constructor(
    private readonly source: (refused: boolean) => string | Promise<string>,
    private user: string,
  ) {
    super();
  }

  /** Whether the user has signed out of the application. An outage of the token source or an expired token does not count. */
  get signedOut(): boolean {
    return this.denied || this.foreign;
  }

  /** Records whether the application denies that the user is signed in. The source's next token overrules it. */
  setDenied(denied: boolean): void {
    if (denied === this.denied) return;
    this.denied = denied;
    this.changed();
  }

  /** Throws unless `owner`, the user of `token`, is the client's user. */
  check(token: string, owner: string): void {
    const foreign = owner !== (this.user ||= owner);
    const checked = foreign ? this.checked : token;
    if (foreign !== this.foreign || checked !== this.checked) {
      [this.foreign, this.checked] = [foreign, checked];
      this.changed();
    }
    if (!foreign) return;
    this.due = 0;
    throw new ChatError("invalid", `the token belongs to ${owner}, not to ${this.user}`);
  }

  /** Returns a token. `refused` is true if the server rejected the previous one. */
  async get(refused: boolean): Promise<string> {
    if (refused) this.due = 0;
    if (serviceTime() < this.due) return this.token;
    let token: string;
    try {
      token = await this.source(refused);
    } catch (error) {
      if (error instanceof ChatError && error.code === "unauthenticated") this.setDenied(true);
      throw error;
    }
    if (!token || typeof token !== "string") throw new ChatError("unavailable", "the token function must return a string that is not empty");
    const { exp = 0, iss, sub } = claimsOf(token);
    if (typeof sub === "string" && !iss) this.check(token, sub); // only the server can map an issuer's claims to a user ID
    this.setDenied(false);
    const expires = exp * 1000 || 0;
    this.due = expires - Math.min(renewBefore, Math.max(0, expires - serviceTime()) / 3);
    return (this.token = token);
  }
}

/** Returns the scope claim of a token, or "" if it has none. The server decides what a token allows; use this only to hide what it would reject. */
export const scopeOf = (token: string): string => String(claimsOf(token).scope ?? "");

/** Whether a token works with only one device ID. A session's token works with any, so that browser tabs can share it. */
export function isBoundToDevice(token: string): boolean {
  const { dev, chatnode_session } = claimsOf(token);
  return !!dev && !chatnode_session;
}

/** Returns the claims of a token without verifying it. */
export function claimsOf(token: string): { exp?: number; iss?: unknown; sub?: unknown; scope?: string; chatnode_can?: unknown; [claim: string]: unknown } {
  try {
    return JSON.parse(atob(token.split(".")[1]!.replace(/-/g, "+").replace(/_/g, "/"))) ?? {};
  } catch {
    return {}; // not a JSON Web Token
  }
}
