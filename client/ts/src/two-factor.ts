/**
 * Two-factor sign-in. See docs/guides/two-factor.md.
 *
 * The functions that change factors reject with the reason `recent_sign_in_required` unless the user has signed in or called
 * {@link reauthenticate} in the last ten minutes.
 */
import { newID } from "./ids.js";
import { Nodes } from "./nodes.js";
import type { Session } from "./session.js";

type Caller = Pick<Session, "http">;

/** A kind of second factor. `totp` is an authenticator app. */
export type FactorKind = "totp" | "passkey";

/** Proves that the user has a second factor. If it answers a setup challenge, it adds that factor to the account. */
export interface FactorProof {
  /** An authenticator code or a recovery code, as the user typed it. */
  code?: string;
  /** {@link FactorChallenge.challenge}. Only passkeys and setups need it. */
  challenge?: string;
  /** A WebAuthn credential as JSON. */
  passkey?: object;
  /** The name of a new factor. */
  name?: string;
}

/** What a client needs to create a {@link FactorProof}. It is valid for ten minutes, even after a wrong code, and grants no access. */
export interface FactorChallenge {
  /** The value to send with the proof. */
  challenge: string;
  /** The account's user ID. */
  user: string;
  /** The methods that the user can use at this origin. */
  methods: (FactorKind | "recovery_code")[];
  /** The host names of the user's passkeys that do not work at this origin. */
  other_hosts?: string[];
  /** WebAuthn request options as JSON, or creation options for a setup. */
  passkey?: object;
  /** A new secret for an authenticator app. `qr` has the rows of the URI's QR code without a margin, in which "1" is dark. */
  totp?: { secret: string; uri: string; qr: string[] };
}

/** A passkey or an authenticator app. */
export interface Factor {
  /** Identifies the factor in {@link removeFactor}. */
  id: string;
  /** The kind of factor. */
  kind: FactorKind;
  /** The name that the user gave it. */
  name?: string;
  /** The host name at which a passkey works. */
  host?: string;
  /** The passkey can be copied to the user's other devices. */
  synced?: boolean;
  /** When it was added, in Unix milliseconds. */
  created_ms: number;
  /** When it was last used, in Unix milliseconds. */
  used_ms?: number;
}

/** The state of two-factor sign-in for an account. */
export interface TwoFactorStatus {
  /** False for bots, external tokens and users who have only single sign-on. */
  available: boolean;
  /** The workspace requires a second factor of this user. */
  required: boolean;
  /** The session may change factors without {@link reauthenticate}. */
  confirmed: boolean;
  /** Whether {@link reauthenticate} needs a password. */
  has_password: boolean;
  /** The user's factors. Two-factor sign-in is on if there is one. */
  factors: Factor[];
  /** The number of unused recovery codes. */
  recovery_codes_left: number;
}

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
export function signInChallenge(
  node: string | Nodes,
  credentials: { user: string; password: string } | { ticket: string },
  setup?: FactorKind,
): Promise<FactorChallenge> {
  const nodes = node instanceof Nodes ? node : new Nodes(node, { discover: false });
  // The route rejects the other fields of a sign-in, such as the device's name.
  const firstFactor = "ticket" in credentials ? { ticket: credentials.ticket } : { user: credentials.user, password: credentials.password };
  return nodes.http("POST", "/v1/login/challenge", { body: { ...firstFactor, setup }, key: newID() });
}

/** Returns the caller's factors, and whether they are required. */
export function twoFactorStatus(session: Caller): Promise<TwoFactorStatus> {
  return session.http("GET", "/v1/two-factor");
}

/** Returns a challenge for {@link reauthenticate}, or, with `setup`, for {@link addFactor}. */
export function factorChallenge(session: Caller, setup?: FactorKind): Promise<FactorChallenge> {
  return post(session, "challenge", { setup });
}

/** Lets the session change factors for ten minutes. Each field is required if the account has such a credential. */
export async function reauthenticate(session: Caller, credentials: { password?: string; second_factor?: FactorProof }): Promise<void> {
  await post(session, "confirm", credentials);
}

/**
 * Adds the factor of a setup challenge. An authenticator app replaces the previous one. The first factor signs out the user's other
 * devices, and comes with recovery codes, which cannot be read again.
 */
export function addFactor(session: Caller, proof: FactorProof): Promise<{ id: string; recovery_codes?: string[] }> {
  return post(session, "factors", proof);
}

/** Removes a factor. Removing the last one turns two-factor sign-in off, or rejects with the reason `last_factor` if it is required. */
export async function removeFactor(session: Caller, id: string): Promise<void> {
  await session.http("DELETE", `/v1/two-factor/factors/${encodeURIComponent(id)}`);
}

/** Replaces all recovery codes, and returns the new ones. */
export async function regenerateRecoveryCodes(session: Caller): Promise<string[]> {
  return (await post<{ recovery_codes: string[] }>(session, "recovery-codes")).recovery_codes;
}

/** The idempotency key lets another node recognize a retry, which would otherwise look like a second use of the code. */
function post<T>(session: Caller, route: string, body?: object): Promise<T> {
  return session.http("POST", `/v1/two-factor/${route}`, body, { key: newID() });
}
