/** Replaces the caller's custom status. An empty object removes it. */
export function setStatus(session, status) {
    return session.http("PUT", "/v1/profile/status", status);
}
/** Returns the caller's do-not-disturb settings. */
export function doNotDisturb(session) {
    return session.http("GET", "/v1/do-not-disturb");
}
/** Replaces the caller's do-not-disturb settings. An empty object resumes notifications. */
export function setDoNotDisturb(session, settings) {
    return session.http("PUT", "/v1/do-not-disturb", settings);
}
