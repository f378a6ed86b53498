import { ChatError } from "./errors.js";
import { serviceTime } from "./ids.js";
const renewBefore = 50_000; // ms; a Session has a new token a little earlier
/** Reuses an access token until shortly before it expires. */
export class Tokens {
    source;
    /** When the current token is due for renewal, in Unix milliseconds. A token without a readable expiry is never reused. */
    due = 0;
    token = "";
    constructor(source) {
        this.source = source;
    }
    /** Returns a token. `refused` is true if the server rejected the previous one. */
    async get(refused) {
        if (refused)
            this.due = 0;
        if (serviceTime() < this.due)
            return this.token;
        const token = await this.source(refused);
        if (!token || typeof token !== "string")
            throw new ChatError("unavailable", "the token function must return a string that is not empty");
        const expires = expiryOf(token);
        this.due = expires - Math.min(renewBefore, Math.max(0, expires - serviceTime()) / 3);
        return (this.token = token);
    }
}
function expiryOf(token) {
    try {
        return JSON.parse(atob(token.split(".")[1].replace(/-/g, "+").replace(/_/g, "/"))).exp * 1000 || 0;
    }
    catch {
        return 0; // not a JSON Web Token
    }
}
