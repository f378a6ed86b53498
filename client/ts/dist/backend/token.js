import { base64url } from "../base64url.js";
import { ChatError } from "../errors.js";
const secretBytesMin = 32;
const userID = /^[!$&-+.0-9:;<=>@A-Z[\]^_`a-z{|}-]{1,120}$/;
const permissions = ["read", "send", "manage", "direct", "profile", "push", "email"];
// "email" outlasts the token, so a confined token has it only on request.
const confinedDefault = permissions.filter((name) => name !== "email");
const utf8 = (text) => new TextEncoder().encode(text);
/** Signs JSON Web Tokens with the cluster's auth secret. */
export class Signer {
    audience;
    // A field that is private at run time, so that logging the client does not print the secret.
    #key;
    constructor(secret, audience) {
        this.audience = audience;
        const key = utf8(secret.trim());
        if (key.length < secretBytesMin)
            throw new ChatError("invalid", `the auth secret must be at least ${secretBytesMin} bytes long`);
        this.#key = crypto.subtle.importKey("raw", key, { name: "HMAC", hash: "SHA-256" }, false, ["sign"]);
    }
    async sign(user, { ttl = 3600, can, confined, device, ...unknown }, scope) {
        // Ignoring a misspelled restriction would sign an unrestricted token.
        const [misspelled] = Object.keys(unknown);
        if (misspelled)
            throw new ChatError("invalid", `a token has no option ${misspelled}: use ttl, can, confined or device`);
        if (typeof user !== "string" || !userID.test(user)) {
            throw new ChatError("invalid", "the user ID must be a string of 1 to 120 printable ASCII characters, without spaces or any of \" # % , / ? \\ ~");
        }
        if (!Number.isSafeInteger(ttl) || ttl <= 0)
            throw new ChatError("invalid", "the lifetime of a token must be a whole number of seconds greater than 0");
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
