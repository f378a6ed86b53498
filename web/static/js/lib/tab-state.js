// State that outlives its component and a reload of the tab, such as a search whose results the user is going through.
import { useState } from "../ui/view.js";

const storageKey = "tab-state";

/** @type {Record<string, unknown>} */
let values = {};
/** @type {Record<string, unknown>} what must not be written to the disk */
let secrets = {};

function save() {
  try {
    sessionStorage.setItem(storageKey, JSON.stringify(values));
  } catch {
    // Storage is blocked or full, so the state lasts until the next reload.
  }
}

try {
  values = JSON.parse(sessionStorage.getItem(storageKey) ?? "{}");
} catch {
  // Storage is blocked.
}

/**
 * Like useState. A secret value is kept in memory only.
 * @template T @param {string} key @param {T} initial @param {boolean} [secret]
 * @returns {[T, (value: T) => void]}
 */
export function useTabState(key, initial, secret) {
  const [value, setValue] = useState(/** @type {T} */ ((secret ? secrets : values)[key] ?? initial));
  const set = (/** @type {T} */ next) => {
    (secret ? secrets : values)[key] = next;
    setValue(next);
    save();
  };
  return [value, set];
}

/** Discards the state, so that the next user of the tab does not see it. */
export function forgetTabState() {
  values = {};
  secrets = {};
  save();
}
