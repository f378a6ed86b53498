import { newID } from "../ids.js";
import { path } from "./request.js";
/** Bans, restrictions, invite links and the report queue. Use it as `backend.moderation`. */
export class Moderation {
    api;
    constructor(api) {
        this.api = api;
    }
    /** Removes a user from a group conversation or channel, and prevents the user from reading or joining it. */
    async ban(conv, user, reason = "") {
        await this.api.request("PUT", path `/v1/conversations/${conv}/bans/${user}`, { body: { reason }, key: newID() });
    }
    /** Lifts a ban. It does not make the user a member again. */
    async unban(conv, user) {
        await this.api.request("DELETE", path `/v1/conversations/${conv}/bans/${user}`, { key: newID() });
    }
    /** Prevents a user from sending, editing and reacting for `duration` milliseconds, from one second to 366 days. */
    async restrict(conv, user, duration, reason = "") {
        await this.api.request("PUT", path `/v1/conversations/${conv}/restrictions/${user}`, { body: { duration_ms: duration, reason }, key: newID() });
    }
    /** Lifts a restriction before it expires. */
    async unrestrict(conv, user) {
        await this.api.request("DELETE", path `/v1/conversations/${conv}/restrictions/${user}`, { key: newID() });
    }
    /** Returns all bans and unexpired restrictions of a conversation, sorted by user ID. */
    async restrictions(conv) {
        const all = [];
        let after;
        do {
            const page = await this.api.request("GET", path `/v1/conversations/${conv}/restrictions`, { query: { after } });
            all.push(...page.restrictions);
            after = page.next;
        } while (after);
        return all;
    }
    /** Returns the invitations that can still be accepted, or only the invitation with which the user `admitted` last joined. */
    async inviteLinks(conv, admitted) {
        const options = { query: { user: admitted } };
        return (await this.api.request("GET", path `/v1/conversations/${conv}/invitations`, options)).invitations;
    }
    /** Revokes the invitation with the given {@link InviteLink.id}. */
    async revokeInviteLink(conv, id) {
        await this.api.request("DELETE", path `/v1/conversations/${conv}/invitations/${id}`, { idempotent: true });
    }
    /** Returns a page of the report queue, most recently opened case first. Pass `next` as `before` to get the next page. */
    reports(query = {}) {
        return this.api.request("GET", "/v1/admin/reports", { query, asApp: true });
    }
    /** Performs the actions and resolves a case. The reason is used for a ban. Fails with `conflict` if the case has already been resolved. */
    resolve(id, actions, reason = "") {
        return this.api.request("POST", "/v1/admin/reports/resolve", { body: { id, actions, reason }, asApp: true });
    }
}
