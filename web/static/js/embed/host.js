// The frame's side of the messages that it exchanges with loader.js. Released loaders may be cached, so only add to them.
//
//   To the site:    ready, reloading, session (a request), status {unread, label}, close, error {message}
//   From the site:  open {open, focus, page}, session {session} or {error, signedOut}

/** @typedef {{token: string, conv: string, user: string}} HostSession */

export const options = Object.fromEntries(new URLSearchParams(location.search));

const sessionWithin = 30_000; // ms

/** @param {string} type @param {object} [fields] */
export const tellHost = (type, fields) => parent.postMessage({ type, ...fields }, options.origin || "/");

/** Loads the frame again. If that fails, the site must know that the frame cannot close itself. */
export function reload() {
  tellHost("reloading");
  location.reload();
}

/** Calls `listener` for the site's messages of a type, and returns a function that stops it. @param {string} type @param {(message: any) => void} listener */
export function onHost(type, listener) {
  /** @param {MessageEvent} event */
  const hear = ({ source, origin, data }) => source === parent && origin === options.origin && data?.type === type && listener(data);
  addEventListener("message", hear);
  return () => removeEventListener("message", hear);
}

/** @param {string} token @returns {string | undefined} */
function subjectOf(token) {
  try {
    return JSON.parse(atob(token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"))).sub;
  } catch {
    return undefined; // the caller reports it
  }
}

/** The site's route has refused a token. Unlike after an outage, the conversation must leave the screen. */
export class SignedOut extends Error {}

/** Asks the site for a token. @returns {Promise<HostSession>} */
export async function requestSession() {
  /** @type {(() => void)[]} */
  const stops = [];
  const { session, error, signedOut } = await new Promise((resolve) => {
    const timer = setTimeout(resolve, sessionWithin, { error: "the site's route for tokens did not respond" });
    stops.push(onHost("session", resolve), () => clearTimeout(timer));
    tellHost("session");
  });
  for (const stop of stops) stop();
  if (error) throw signedOut ? new SignedOut(error) : new Error(error);
  const { token, conv, user = subjectOf(token) } = session ?? {};
  if (![token, conv, user].every((value) => value && typeof value === "string")) {
    throw new Error('the route for tokens must return {"token": a JWT, "conv": the ID of a conversation}');
  }
  return { token, conv, user };
}
