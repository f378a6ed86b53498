/** Returns the state of the caller's email notices. */
export function emailNotices(session) {
    return session.http("GET", "/v1/email-notices");
}
/** Turns the caller's email notices on or off. */
export async function setEmailNotices(session, enabled) {
    await session.http("PUT", "/v1/email-notices", { enabled });
}
