// What the user may do, which decides the controls that a client shows. The server enforces the same rules (fsm/conv/rows/allowed.go and
// service/authz), so a control that is shown by mistake only leads to an error.
import { isPrivate } from "./message.js";
import { pairOf } from "./names.js";
/** The roles of members, from the highest to the lowest. */
export const ranks = ["owner", "admin", "writer", "reader"];
/** Returns whether the token has a permission. */
export const tokenAllows = ({ can }, permission) => !can || can.includes(permission);
// Before the first connection, the user may yet turn out to be a guest or to have a restricted token.
const areKnown = ({ features }) => features.length > 0;
const isManager = (role) => role === "owner" || role === "admin";
const roleIn = ({ info, row }) => info?.role ?? row.role;
// The conversation list learns of a removal, whereas `info` can no longer be read afterwards.
const listedRoleIn = ({ info, row }) => row.role ?? info?.role;
const isAdmin = (s) => !s.direct && isManager(roleIn(s));
function isWriter(s) {
    const paused = s.history?.state === "broken" || s.info?.restricted_until || s.archived;
    return !s.ended && !paused && !["reader", "none"].includes(listedRoleIn(s) ?? "");
}
/** Whether the user may remove members and manage archiving. */
export const mayManage = (s) => isAdmin(s) && tokenAllows(s, "manage");
/** Whether the user may act as an owner, who shares hidden history and deletes the conversation. */
export const owns = (s) => mayManage(s) && !s.asGuest && roleIn(s) === "owner";
/** Whether the user may react. Posting requires this too. */
export const mayWrite = (s) => isWriter(s) && tokenAllows(s, "send");
/** Whether the user may send and edit messages. */
export const mayPost = (s) => mayWrite(s) && !(s.info?.post === "admins" && listedRoleIn(s) === "writer");
/** Whether slow mode applies to the user. */
export const isSlowed = (s) => roleIn(s) === "writer";
/** Whether the user may pin and unpin messages. */
export const mayPin = (s) => isWriter(s) && tokenAllows(s, "manage") && (s.direct || isAdmin(s) || s.info?.pin_messages === "members");
/** Whether the user may change the topic, even if they may change no other setting. */
export const maySetTopic = (s) => mayChangeSettings(s) || (isWriter(s) && tokenAllows(s, "manage") && s.info?.set_topic === "members");
/** Whether the user may delete other users' messages. */
export const mayDeleteOthers = (s) => isAdmin(s) && tokenAllows(s, "send") && (isWriter(s) || !!s.archived);
/** Whether the user may change the name, avatar and other settings. */
export const mayChangeSettings = (s) => mayManage(s) && !s.archived;
/** Whether the user may add members and create invite links. */
export const mayInvite = (s) => !s.archived && !s.asGuest && tokenAllows(s, "manage") && (isAdmin(s) || (roleIn(s) === "writer" && s.info?.invite === "members"));
/** Whether the user may change the roles of members. */
export const mayChangeRoles = owns;
/** Whether the user may list bans and manage incoming webhooks. */
export const mayModerate = (s) => mayManage(s) && !s.asGuest;
/** Whether the user may remove a member who has the given role. */
export const mayRemove = (s, role) => owns(s) || (mayManage(s) && !isManager(role));
/** Whether to offer banning a user. `info` lists only the first members of a large conversation, so the user's role may be unknown. */
export const mayBan = (me, s, user, role = s.info?.members.find((member) => member.user === user)?.role) => mayRemove(s, role) && !s.asGuest && user !== me && !s.ended;
/** Whether to offer stopping a member from posting for a time. */
export const mayRestrict = (me, s, user, role) => role === "writer" && mayBan(me, s, user, role);
/** Returns what the user may do outside of a conversation. */
export function accountPermissionsOf(grants) {
    const { guest, features } = grants;
    const has = (feature) => features.includes(feature);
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
/** Returns whether a channel is archived for everyone. `row.archived` is the user's own choice. */
export const isArchived = ({ info, row }) => !!((row?.role ?? "none") === "none" ? info?.archived : row?.channel_archived);
/** Returns the user's position in a conversation, given the state of its timeline. */
export function standingOf(grants, id, state) {
    const { info, row, error } = state;
    const ended = row?.deleted ? "not_found" : ["not_found", "forbidden"].find((code) => code === error?.code);
    return { id, info, row: row ?? {}, direct: !!pairOf(id), archived: isArchived(state), ended, asGuest: grants.guest, can: grants.can };
}
/** Returns what the user may do in a conversation. While their role is unknown, they may post, so that they can write offline. */
export function permissionsOf(grants, s) {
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
