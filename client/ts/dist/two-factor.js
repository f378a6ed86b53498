/**
 * Two-factor sign-in. See docs/guides/two-factor.md.
 *
 * The functions that change factors reject with the reason `recent_sign_in_required` unless the user has signed in or called
 * {@link reauthenticate} in the last ten minutes.
 */
import { newID } from "./ids.js";
import { Nodes } from "./nodes.js";
/**
 * Returns a challenge for a sign-in that was rejected with the reason `second_factor_required`, or, with `setup`,
 * `second_factor_setup_required`. Repeat the sign-in with the proof as `second_factor`. An ordinary code needs no challenge.
 *
 * @example
 * ```ts
 * const challenge = await signInChallenge(node, { user, password });
 * const session = await Session.signIn(node, { user, password, second_factor: await getPasskey(challenge) });
 * ```
 */
export function signInChallenge(node, credentials, setup) {
    const nodes = node instanceof Nodes ? node : new Nodes(node, { discover: false });
    // The route rejects the other fields of a sign-in, such as the device's name.
    const firstFactor = "ticket" in credentials ? { ticket: credentials.ticket } : { user: credentials.user, password: credentials.password };
    return nodes.http("POST", "/v1/login/challenge", { body: { ...firstFactor, setup }, key: newID() });
}
/** Returns the caller's factors, and whether they are required. */
export function twoFactorStatus(session) {
    return session.http("GET", "/v1/two-factor");
}
/** Returns a challenge for {@link reauthenticate}, or, with `setup`, for {@link addFactor}. */
export function factorChallenge(session, setup) {
    return post(session, "challenge", { setup });
}
/** Lets the session change factors for ten minutes. Each field is required if the account has such a credential. */
export async function reauthenticate(session, credentials) {
    await post(session, "confirm", credentials);
}
/**
 * Adds the factor of a setup challenge. An authenticator app replaces the previous one. The first factor signs out the user's other
 * devices, and comes with recovery codes, which cannot be read again.
 */
export function addFactor(session, proof) {
    return post(session, "factors", proof);
}
/** Removes a factor. Removing the last one turns two-factor sign-in off, or rejects with the reason `last_factor` if it is required. */
export async function removeFactor(session, id) {
    await session.http("DELETE", `/v1/two-factor/factors/${encodeURIComponent(id)}`);
}
/** Replaces all recovery codes, and returns the new ones. */
export async function regenerateRecoveryCodes(session) {
    return (await post(session, "recovery-codes")).recovery_codes;
}
/** The idempotency key lets another node recognize a retry, which would otherwise look like a second use of the code. */
function post(session, route, body) {
    return session.http("POST", `/v1/two-factor/${route}`, body, { key: newID() });
}
