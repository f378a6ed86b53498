import { Nodes } from "./nodes.js";
const nodesOf = (node) => (node instanceof Nodes ? node : new Nodes(node, { discover: false }));
/** Returns the caller's addresses, and whether {@link verifyEmail} needs the password. */
export function emailAddresses(session) {
    return session.http("GET", "/v1/email/addresses");
}
/** Adds an address to the caller's account, and sends it a verification link. */
export async function verifyEmail(session, request) {
    await session.http("POST", "/v1/email/verification", request);
}
/** Verifies an address of the caller with the emailed link or its token. */
export function confirmEmail(session, token) {
    return session.http("POST", "/v1/email/confirm", { token });
}
/** Removes an address from the caller's account, which invalidates the links that were sent to it. */
export async function removeEmail(session, address) {
    await session.http("DELETE", `/v1/addresses/${encodeURIComponent(address)}`);
}
/** Asks for a password link, which {@link Session.byTicket} redeems. It succeeds whether or not an account has verified the address. */
export async function requestPasswordReset(node, recipient) {
    await nodesOf(node).http("POST", "/v1/email/reset", { body: recipient });
}
/** Describes an emailed verification or password link without using it. Rejects with `not_found` if the link is no longer valid. */
export function previewEmailLink(node, token) {
    return nodesOf(node).http("POST", "/v1/email/link", { body: { token } });
}
/** Creates a single-use invitation to a conversation, and sends it. Revokes the invitation if sending fails. */
export async function inviteByEmail(client, session, conv, options) {
    const { to, locale, ...terms } = options;
    const { code } = await client.invite(conv, { ...terms, uses: 1 });
    try {
        await session.http("POST", "/v1/email/invitation", { join: `${conv}/${code}`, to, locale });
    }
    catch (error) {
        await client.invite(conv, { code, uses: 0 }).catch(() => { }); // otherwise it expires
        throw error;
    }
}
