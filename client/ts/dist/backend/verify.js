import { ChatError } from "../errors.js";
const tolerance = 5 * 60; // seconds
/**
 * Verifies the Standard Webhooks signature of a request from the before-send webhook or from a cluster webhook, and returns the parsed body. It rejects
 * with the code `unauthenticated` if the signature is invalid or more than 5 minutes old.
 *
 * @param body The body exactly as it was received. JSON that was parsed and encoded again does not verify.
 * @param secrets The webhook's secret, which begins with `whsec_`. Pass the old and the new secret while you rotate it.
 */
export async function verifyWebhook(body, headers, secrets) {
    if (typeof body !== "string" && !(body instanceof Uint8Array)) {
        throw new ChatError("invalid", "pass the raw request body as a string or bytes, not the parsed JSON");
    }
    const keys = await Promise.all([secrets].flat().map(importSecret));
    const header = (name) => headerOf(headers, name);
    const encoder = new TextEncoder();
    const timestamp = header("webhook-timestamp");
    const prefix = encoder.encode(`${header("webhook-id")}.${timestamp}.`);
    const content = typeof body === "string" ? encoder.encode(body) : body;
    const signed = new Uint8Array(prefix.length + content.length);
    signed.set(prefix);
    signed.set(content, prefix.length);
    const signatures = header("webhook-signature").split(" ", 8).flatMap((one) => (one.startsWith("v1,") ? (fromBase64(one.slice(3)) ?? []) : []));
    const results = await Promise.all(keys.flatMap((key) => signatures.map((signature) => crypto.subtle.verify("HMAC", key, signature, signed))));
    if (!results.includes(true)) {
        throw new ChatError("unauthenticated", "invalid webhook signature: check the secret, and pass the body exactly as it was received");
    }
    if (!(Math.abs(Date.now() / 1000 - Number(timestamp)) <= tolerance)) {
        throw new ChatError("unauthenticated", "the webhook's timestamp is more than 5 minutes off: the request is a replay, or this machine's clock is wrong");
    }
    return JSON.parse(new TextDecoder().decode(content));
}
/** Returns a header, or "". Some platforms, such as AWS API Gateway, pass the names in their original case. */
function headerOf(headers, name) {
    const value = typeof headers.get === "function" ? headers.get(name) : Object.entries(headers).find(([key]) => key.toLowerCase() === name)?.[1];
    return String(value ?? "");
}
async function importSecret(secret) {
    const key = fromBase64(/^whsec_(.+)$/.exec(String(secret).trim())?.[1] ?? "");
    if (!key?.length)
        throw new ChatError("invalid", "a webhook secret must be whsec_ followed by a key in base64");
    return crypto.subtle.importKey("raw", key, { name: "HMAC", hash: "SHA-256" }, false, ["verify"]);
}
function fromBase64(text) {
    try {
        return Uint8Array.from(atob(text), (c) => c.charCodeAt(0));
    }
    catch {
        return undefined;
    }
}
