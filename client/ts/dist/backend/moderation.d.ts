import type { InviteLink, Restriction } from "../moderation.js";
import type { Attachment, Button } from "../protocol.js";
import { type Requester } from "./request.js";
/** What a moderator can do to resolve a report. `dismiss` cannot be combined with other actions. */
export type ReportAction = "dismiss" | "revoke_link" | "ban" | "delete_message" | "delete_all" | "disable_account";
/** One item of the report queue: a reported message with all its reports. */
export interface ReportCase {
    /** The ID of the case. */
    id: number;
    /** The conversation of the reported message. */
    conv: string;
    /** In a list of reports, the current title of that conversation, if it has one. */
    title?: string;
    /** The sequence number of the reported message. */
    seq: number;
    /** The sender of the reported message. */
    sender: string;
    /** The number of users who reported the message. */
    count: number;
    /** The copy of the message in the earliest report, with all fields of a `Report` but the reason. It is absent if all reports have been deleted. */
    message?: {
        time: number;
        text: string;
        content_type?: string;
        truncated?: boolean;
        attachments?: Attachment[];
        buttons?: Button[];
    };
    /** The text of the message in the latest report, if it differs. */
    edited_text?: string;
    /** The custom data of the message in the latest report, if it differs. */
    edited_data?: Record<string, unknown>;
    /** The buttons of the message in the latest report, if they differ from those in `message`. */
    edited_buttons?: Button[];
    /** The latest report of each of the first 20 reporters. */
    reports: {
        user: string;
        time: number;
        reason?: string;
    }[];
    /** How the case was resolved. It is absent while the case is open. */
    resolution?: {
        by: string;
        time: number;
        actions: ReportAction[];
    };
}
/** Bans, restrictions, invite links and the report queue. Use it as `backend.moderation`. */
export declare class Moderation {
    private readonly api;
    constructor(api: Requester);
    /** Removes a user from a group conversation or channel, and prevents the user from reading or joining it. */
    ban(conv: string, user: string, reason?: string): Promise<void>;
    /** Lifts a ban. It does not make the user a member again. */
    unban(conv: string, user: string): Promise<void>;
    /** Prevents a user from sending, editing and reacting for `duration` milliseconds, from one second to 366 days. */
    restrict(conv: string, user: string, duration: number, reason?: string): Promise<void>;
    /** Lifts a restriction before it expires. */
    unrestrict(conv: string, user: string): Promise<void>;
    /** Returns all bans and unexpired restrictions of a conversation, sorted by user ID. */
    restrictions(conv: string): Promise<Restriction[]>;
    /** Returns the invitations that can still be accepted, or only the invitation with which the user `admitted` last joined. */
    inviteLinks(conv: string, admitted?: string): Promise<InviteLink[]>;
    /** Revokes the invitation with the given {@link InviteLink.id}. */
    revokeInviteLink(conv: string, id: string): Promise<void>;
    /** Returns a page of the report queue, most recently opened case first. Pass `next` as `before` to get the next page. */
    reports(query?: {
        state?: "open" | "resolved";
        before?: number;
        limit?: number;
    }): Promise<{
        reports: ReportCase[];
        next?: number;
    }>;
    /** Performs the actions and resolves a case. The reason is used for a ban. Fails with `conflict` if the case has already been resolved. */
    resolve(id: number, actions: ReportAction[], reason?: string): Promise<ReportCase>;
}
