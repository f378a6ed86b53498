/**
 * Returns the scope claim of a token, or "" if it has none. The server decides what a token allows; use this only to hide what it would reject.
 * @param {string} token
 * @returns {string}
 */
export function scopeOf(token) {
  try {
    return String(JSON.parse(atob(token.split(".")[1].replaceAll("-", "+").replaceAll("_", "/"))).scope ?? "");
  } catch {
    return "";
  }
}
