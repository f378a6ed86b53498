/**
 * Returns whether to offer banning a user. The server decides, because `info` lists only the first members of a large conversation.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room @param {string} user
 * @param {string} [role] the user's role in the conversation
 */
export function mayBan(model, room, user, role = room.info?.members.find((member) => member.user === user)?.role) {
  const own = room.info?.role;
  const outranks = own === "owner" || (own === "admin" && role !== "admin" && role !== "owner");
  return outranks && user !== model.me && !room.direct && !room.ended && model.has("moderation");
}
