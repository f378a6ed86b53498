// What the user may do, which decides the controls that a client shows. The server enforces the same rules (fsm/conv/rows/allowed.go and
// service/authz), so a control that is shown by mistake only leads to an error.
import { isPrivate } from "./message.js";
import { pairOf } from "./names.js";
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
  history?: { state: string } | null;
  can?: Grants["can"];
}

/** The roles of members, from the highest to the lowest. */
export const ranks: readonly Role[] = ["owner", "admin", "writer", "reader"];

/** Returns whether the token has a permission. */
export const tokenAllows = ({ can }: Pick<Grants, "can">, permission: "read" | "send" | "manage" | "direct" | "profile"): boolean =>
  !can || can.includes(permission);

// Before the first connection, the user may yet turn out to be a guest or to have a restricted token.
const areKnown = ({ features }: Grants) => features.length > 0;
const isManager = (role?: string) => role === "owner" || role === "admin";
const roleIn = ({ info, row }: Standing) => info?.role ?? row.role;
// The conversation list learns of a removal, whereas `info` can no longer be read afterwards.
const listedRoleIn = ({ info, row }: Standing) => row.role ?? info?.role;
const isAdmin = (s: Standing) => !s.direct && isManager(roleIn(s));

function isWriter(s: Standing): boolean {
  const paused = s.history?.state === "broken" || s.info?.restricted_until || s.archived;
  return !s.ended && !paused && !["reader", "none"].includes(listedRoleIn(s) ?? "");
}

/** Whether the user may remove members and manage archiving. */
export const mayManage = (s: Standing): boolean => isAdmin(s) && tokenAllows(s, "manage");

/** Whether the user may act as an owner, who shares hidden history and deletes the conversation. */
export const owns = (s: Standing): boolean => mayManage(s) && !s.asGuest && roleIn(s) === "owner";

/** Whether the user may react. Posting requires this too. */
export const mayWrite = (s: Standing): boolean => isWriter(s) && tokenAllows(s, "send");

/** Whether the user may send and edit messages. */
export const mayPost = (s: Standing): boolean => mayWrite(s) && !(s.info?.post === "admins" && listedRoleIn(s) === "writer");

/** Whether slow mode applies to the user. */
export const isSlowed = (s: Standing): boolean => roleIn(s) === "writer";

/** Whether the user may pin and unpin messages. */
export const mayPin = (s: Standing): boolean => isWriter(s) && tokenAllows(s, "manage") && (s.direct || isAdmin(s) || s.info?.pin_messages === "members");

/** Whether the user may change the topic, even if they may change no other setting. */
export const maySetTopic = (s: Standing): boolean => mayChangeSettings(s) || (isWriter(s) && tokenAllows(s, "manage") && s.info?.set_topic === "members");

/** Whether the user may delete other users' messages. */
export const mayDeleteOthers = (s: Standing): boolean => isAdmin(s) && tokenAllows(s, "send") && (isWriter(s) || !!s.archived);

/** Whether the user may change the name, avatar and other settings. */
export const mayChangeSettings = (s: Standing): boolean => mayManage(s) && !s.archived;

/** Whether the user may add members and create invite links. */
export const mayInvite = (s: Standing): boolean =>
  !s.archived && !s.asGuest && tokenAllows(s, "manage") && (isAdmin(s) || (roleIn(s) === "writer" && s.info?.invite === "members"));

/** Whether the user may change the roles of members. */
export const mayChangeRoles = owns;

/** Whether the user may list bans and manage incoming webhooks. */
export const mayModerate = (s: Standing): boolean => mayManage(s) && !s.asGuest;

/** Whether the user may remove a member who has the given role. */
export const mayRemove = (s: Standing, role: string | undefined): boolean => owns(s) || (mayManage(s) && !isManager(role));

/** Whether to offer banning a user. `info` lists only the first members of a large conversation, so the user's role may be unknown. */
export const mayBan = (me: string, s: Standing, user: string, role = s.info?.members.find((member) => member.user === user)?.role): boolean =>
  mayRemove(s, role) && !s.asGuest && user !== me && !s.ended;

/** Whether to offer stopping a member from posting for a time. */
export const mayRestrict = (me: string, s: Standing, user: string, role: Role): boolean => role === "writer" && mayBan(me, s, user, role);

/** What the user may do outside of a conversation. */
export interface AccountPermissions extends Record<"guest" | "createGroup" | "createDirect" | "browse" | "search" | "editProfile", boolean> {
  /** Returns whether the server has a feature. */
  has(this: void, feature: string): boolean;
}

/** Returns what the user may do outside of a conversation. */
export function accountPermissionsOf(grants: Grants): AccountPermissions {
  const { guest, features } = grants;
  const has = (feature: string) => features.includes(feature);
  return {
    has,
    guest,
    createGroup: !guest && tokenAllows(grants, "manage"),
    createDirect: tokenAllows(grants, "direct") && tokenAllows(grants, "send"),
    browse: areKnown(grants) && !guest,
    search: areKnown(grants) && tokenAllows(grants, "read"),
    editProfile: tokenAllows(grants, "profile"),
  };
}

/** What the user may do in one conversation. */
export type Permissions = Record<
  | "post" | "attach" | "reply" | "react" | "unreact" | "pin" | "report" | "removePreview" | "deleteOwn" | "deleteOthers" | "slowed"
  | "invite" | "manage" | "changeSettings" | "changeRoles" | "removeWriters" | "removeAdmins" | "leave" | "mute",
  boolean
>;

/** Returns whether a channel is archived for everyone. `row.archived` is the user's own choice. */
export const isArchived = ({ info, row }: { info?: Info; row?: FeedRow | null }): boolean =>
  !!((row?.role ?? "none") === "none" ? info?.archived : row?.channel_archived);

/** Returns the user's position in a conversation, given the state of its timeline. */
export function standingOf(grants: Grants, id: string, state: { info?: Info; row?: FeedRow | null; error?: { code: string } }): Standing & { id: string } {
  const { info, row, error } = state;
  const ended = row?.deleted ? "not_found" : ["not_found", "forbidden"].find((code) => code === error?.code);
  return { id, info, row: row ?? {}, direct: !!pairOf(id), archived: isArchived(state), ended, asGuest: grants.guest, can: grants.can };
}

/** Returns what the user may do in a conversation. While their role is unknown, they may post, so that they can write offline. */
export function permissionsOf(grants: Grants, s: Standing & { id: string }): Permissions {
  const known = areKnown(grants);
  const member = !s.ended && !s.info?.non_member && (listedRoleIn(s) ?? "none") !== "none";
  const post = mayPost(s) && !s.row.blocked;
  const react = known && mayWrite(s) && !s.row.blocked;
  const deleteOwn = known && tokenAllows(grants, "send"); // even as a former member
  return {
    post,
    attach: known && post,
    reply: known && post,
    react,
    unreact: deleteOwn && !s.archived,
    pin: known && mayPin(s) && !s.row.blocked,
    report: grants.features.includes("reports") && !isPrivate(s.id),
    removePreview: react,
    deleteOwn,
    deleteOthers: deleteOwn && mayDeleteOthers(s),
    slowed: isSlowed(s),
    invite: member && mayInvite(s),
    manage: member && mayManage(s),
    changeSettings: member && mayChangeSettings(s),
    changeRoles: member && mayChangeRoles(s),
    removeWriters: member && mayRemove(s, "writer"),
    removeAdmins: member && mayRemove(s, "admin"),
    leave: member && !s.direct && tokenAllows(grants, "manage"),
    mute: known && member && tokenAllows(grants, "read"),
  };
}
