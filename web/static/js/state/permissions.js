// What the user may do in a conversation, which decides the controls that the web client shows. This is the only module that compares
// roles. The server enforces the same rules (fsm/conv/rows/allowed.go), so a control that is shown by mistake only leads to an error.

/** @import { Model } from "./model.js" */
/** @import { Room } from "./room.js" */

/** The roles of members, from the highest to the lowest. */
export const ranks = ["owner", "admin", "writer", "reader"];

/** @param {string | undefined} role */
const isManager = (role) => role === "owner" || role === "admin";

/** @param {Room} room */
const roleIn = ({ info, row }) => info?.role ?? row.role;

/** The conversation list learns of a removal, whereas `info` can no longer be read afterwards. @param {Room} room */
const listedRoleIn = ({ info, row }) => row.role ?? info?.role;

/** Whether the user is a guest, who cannot create, browse or widen conversations, whatever their role. @param {Model} model */
export const isGuest = (model) => !!model.client.welcome?.guest;

/** Whether the user may browse, search and join the public channels. @param {Model} model */
export const mayBrowse = (model) => model.has("channels") && !isGuest(model);

/** Whether the user is an admin or owner, who removes members and manages archiving. @param {Room} room */
export const mayManage = (room) => !room.direct && isManager(roleIn(room));

/** Whether the user is an owner, who shares hidden history and deletes the conversation. @param {Room} room */
export const owns = (room) => !room.direct && !room.asGuest && roleIn(room) === "owner";

/** Whether the user may react. Posting and pinning require this too. @param {Room} room */
export function mayWrite(room) {
  const paused = room.history?.state === "broken" || room.info?.restricted_until || room.archived;
  return !room.ended && !paused && !["reader", "none"].includes(listedRoleIn(room));
}

/** Whether the user may send and edit messages. @param {Room} room */
export const mayPost = (room) => mayWrite(room) && !(room.info?.post === "admins" && listedRoleIn(room) === "writer");

/** Whether slow mode applies to the user. @param {Room} room */
export const isSlowed = (room) => roleIn(room) === "writer";

/** Whether the user may pin and unpin messages. @param {Room} room */
export const mayPin = (room) => mayWrite(room) && (room.direct || mayManage(room) || room.info?.pin_messages === "members");

/** Whether the user may change the topic, even if they may change no other setting. @param {Room} room */
export const maySetTopic = (room) => mayChangeSettings(room) || (mayWrite(room) && room.info?.set_topic === "members");

/** Whether the user may delete other users' messages. @param {Room} room */
export const mayDeleteOthers = (room) => mayManage(room) && (mayWrite(room) || room.archived);

/** Whether the user may change the name, avatar and other settings. @param {Room} room */
export const mayChangeSettings = (room) => mayManage(room) && !room.archived;

/** Whether the user may add members and create invite links. @param {Room} room */
export const mayInvite = (room) =>
  !room.archived && !room.asGuest && (mayManage(room) || (roleIn(room) === "writer" && room.info?.invite === "members"));

/** Whether the user may change the roles of members. */
export const mayChangeRoles = owns;

/** Whether the user may list bans and manage incoming webhooks. @param {Room} room */
export const mayModerate = (room) => mayManage(room) && !room.asGuest;

/** Whether the user may remove a member who has the given role. @param {Room} room @param {string | undefined} role */
export const mayRemove = (room, role) => owns(room) || (mayManage(room) && !isManager(role));

/**
 * Whether to offer banning a user. `info` lists only the first members of a large conversation, so the user's role may be unknown.
 * @param {Model} model @param {Room} room @param {string} user @param {string} [role] the user's role in the conversation
 */
export const mayBan = (model, room, user, role = room.info?.members.find((member) => member.user === user)?.role) =>
  mayRemove(room, role) && !room.asGuest && user !== model.me && !room.ended && model.has("moderation");

/** Whether to offer stopping a member from posting for a time. @param {Model} model @param {Room} room @param {string} user @param {string} role */
export const mayRestrict = (model, room, user, role) => role === "writer" && mayBan(model, room, user, role);
