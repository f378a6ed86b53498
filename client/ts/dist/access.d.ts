import type { FeedRow, Info, Role } from "./protocol.js";
/** What the server and the token allow in every conversation. */
export interface Grants {
    user: string;
    /** The server's features. The list is empty before the first connection. */
    features: readonly string[];
    /** Whether the user is a guest or has a confined token. They cannot create, browse or widen conversations, whatever their role. */
    guest: boolean;
    /** The permissions of a restricted token. */
    can?: readonly string[];
}
/** The user's position in one conversation. */
export interface Standing {
    info?: Info | null;
    row: Partial<FeedRow>;
    direct?: boolean;
    /** Whether the channel is archived for everyone. */
    archived?: boolean;
    /** The error code with which the user's access ended. */
    ended?: string | null;
    asGuest?: boolean;
    /** The verification of the conversation's history. */
    history?: {
        state: string;
    } | null;
    can?: Grants["can"];
}
/** The roles of members, from the highest to the lowest. */
export declare const ranks: readonly Role[];
/** Returns whether the token has a permission. */
export declare const tokenAllows: ({ can }: Pick<Grants, "can">, permission: "read" | "send" | "manage" | "direct" | "profile") => boolean;
/** Whether the user may remove members and manage archiving. */
export declare const mayManage: (s: Standing) => boolean;
/** Whether the user may act as an owner, who shares hidden history and deletes the conversation. */
export declare const owns: (s: Standing) => boolean;
/** Whether the user may react. Posting requires this too. */
export declare const mayWrite: (s: Standing) => boolean;
/** Whether the user may send and edit messages. */
export declare const mayPost: (s: Standing) => boolean;
/** Whether slow mode applies to the user. */
export declare const isSlowed: (s: Standing) => boolean;
/** Whether the user may pin and unpin messages. */
export declare const mayPin: (s: Standing) => boolean;
/** Whether the user may change the topic, even if they may change no other setting. */
export declare const maySetTopic: (s: Standing) => boolean;
/** Whether the user may delete other users' messages. */
export declare const mayDeleteOthers: (s: Standing) => boolean;
/** Whether the user may change the name, avatar and other settings. */
export declare const mayChangeSettings: (s: Standing) => boolean;
/** Whether the user may add members and create invite links. */
export declare const mayInvite: (s: Standing) => boolean;
/** Whether the user may change the roles of members. */
export declare const mayChangeRoles: typeof owns;
/** Whether the user may list bans and manage incoming webhooks. */
export declare const mayModerate: (s: Standing) => boolean;
/** Whether the user may remove a member who has the given role. */
export declare const mayRemove: (s: Standing, role: string | undefined) => boolean;
/** Whether to offer banning a user. `info` lists only the first members of a large conversation, so the user's role may be unknown. */
export declare const mayBan: (me: string, s: Standing, user: string, role?: Role | undefined) => boolean;
/** Whether to offer stopping a member from posting for a time. */
export declare const mayRestrict: (me: string, s: Standing, user: string, role: Role) => boolean;
/** What the user may do outside of a conversation. */
export interface AccountPermissions extends Record<"guest" | "createGroup" | "createDirect" | "browse" | "search" | "editProfile", boolean> {
    /** Returns whether the server has a feature. */
    has(this: void, feature: string): boolean;
}
/** Returns what the user may do outside of a conversation. */
export declare function accountPermissionsOf(grants: Grants): AccountPermissions;
/** What the user may do in one conversation. */
export type Permissions = Record<"post" | "attach" | "reply" | "react" | "unreact" | "pin" | "report" | "removePreview" | "deleteOwn" | "deleteOthers" | "slowed" | "invite" | "manage" | "changeSettings" | "changeRoles" | "removeWriters" | "removeAdmins" | "leave" | "mute", boolean>;
/** Returns whether a channel is archived for everyone. `row.archived` is the user's own choice. */
export declare const isArchived: ({ info, row }: {
    info?: Info;
    row?: FeedRow | null;
}) => boolean;
/** Returns the user's position in a conversation, given the state of its timeline. */
export declare function standingOf(grants: Grants, id: string, state: {
    info?: Info;
    row?: FeedRow | null;
    error?: {
        code: string;
    };
}): Standing & {
    id: string;
};
/** Returns what the user may do in a conversation. While their role is unknown, they may post, so that they can write offline. */
export declare function permissionsOf(grants: Grants, s: Standing & {
    id: string;
}): Permissions;
