import { base64url } from "../base64url.js";
import { ChatError } from "../errors.js";

/** Something that a restricted token can allow. See docs/guides/authentication.md. */
export type Permission = "read" | "send" | "manage" | "direct" | "profile" | "push" | "email";

/** The options of `Backend.token`. */
export interface TokenOptions {
  /** The token's lifetime in seconds. The default is one hour. */
  ttl?: number;
  /** Restricts the token to these permissions. An empty list allows nothing. By default, the token is unrestricted. */
  can?: Permission[];
  /** Limits the token to the user's own conversations and their members, as for a guest. */
  confined?: boolean;
  /** Binds the token to one device ID. */
  device?: string;
}

const secretBytesMin = 32;
const userID = /^[!$&-+.0-9:;<=>@A-Z[\]^_`a-z{|}-]{1,120}$/;
const permissions: readonly string[] = ["read", "send", "manage", "direct", "profile", "push", "email"] satisfies Permission[];
// "email" outlasts the token, so a confined token has it only on request.
const confinedDefault = permissions.filter((name) => name !== "email");
const utf8 = (text: string) => new TextEncoder().encode(text);

/** Signs JSON Web Tokens with the cluster's auth secret. */
export class Signer {
  // A field that is private at run time, so that logging the client does not print the secret.
  readonly #key: Promise<CryptoKey>;

  constructor(
    secret: string,
    private readonly audience: string | undefined,
  ) {
    const key = utf8(secret.trim());
    if (key.length < secretBytesMin) throw new ChatError("invalid", `the auth secret must be at least ${secretBytesMin} bytes long`);
    this.#key = crypto.subtle.importKey("raw", key, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
  }

  async sign(user: string, { ttl = 3600, can, confined, device, ...unknown }: TokenOptions, scope?: string): Promise<string> {
    // Ignoring a misspelled restriction would sign an unrestricted token.
    const [misspelled] = Object.keys(unknown);
    if (misspelled) throw new ChatError("invalid", `a token has no option ${misspelled}: use ttl, can, confined or device`);
    if (typeof user !== "string" || !userID.test(user)) {
      throw new ChatError("invalid", "the user ID must be a string of 1 to 120 printable ASCII characters, without spaces or any of \" # % , / ? \\ ~");
    }
    if (!Number.isSafeInteger(ttl) || ttl <= 0) throw new ChatError("invalid", "the lifetime of a token must be a whole number of seconds greater than 0");
    if (can !== undefined && !(Array.isArray(can) && can.every((name) => permissions.includes(name)))) {
      throw new ChatError("invalid", `can must be a list of these permissions: ${permissions.join(", ")}`);
    }
    const now = Math.floor(Date.now() / 1000);
    const chatnode_can = confined ? { confined: can ?? confinedDefault } : can;
    const claims = { sub: user, iat: now, exp: now + ttl, aud: this.audience, dev: device, scope, chatnode_can };
    // Releases that ignore chatnode_can reject an unknown critical header.
    const header = { alg: "HS256", typ: "JWT", ...(confined && { crit: ["chatnode_confined"], chatnode_confined: true }) };
    const text = [header, claims].map((part) => base64url(utf8(JSON.stringify(part)))).join(".");
    return `${text}.${base64url(new Uint8Array(await crypto.subtle.sign("HMAC", await this.#key, utf8(text))))}`;
  }
}
