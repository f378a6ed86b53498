// Reads and changes the roles of members.
import { defaultRole } from "../../sdk/conversations.js";
import { findMembers } from "../../sdk/people.js";
import { explain } from "../encryption/error-messages.js";

/** Asks the server for the role of a user whom `info` may not list. @param {import("../state/model.js").Model} model @param {string} user */
export async function findRole(model, room, user) {
  const { members } = await findMembers(model.session, room.id, user, { limit: 500 });
  return members.find((member) => member.user === user)?.role;
}

/**
 * Gives a member another role, or with "none" removes them.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room @param {string} user @param {string} role
 */
export async function setRole(model, room, user, role) {
  await model.client.members(room.id, [{ user, role }]).catch((error) => {
    throw room.private ? explain(error, model) : error;
  });
  await room.loadInfo();
}

/** Earlier releases set this key for an announcement channel that they created without the setting `post`. @param {string} conv */
const readersOnlyKey = (conv) => `readers-only/${conv}`;

/** @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room */
export const roleForNewMembers = async (model, room) =>
  defaultRole(await model.client.info(room.id), await model.storage.get(readersOnlyKey(room.id)).catch(() => false));
