import { userGroupsOf } from "../../sdk/state/user-groups.js";

/**
 * Describes a conversation to the SDK's rules for mentions.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room
 * @returns {import("../../sdk/compose/audience.js").Audience}
 */
export const audienceIn = (model, { id, info, row, log, asGuest }) => ({
  conv: id, me: model.me, info, row, entries: log.entries, profile: (user) => model.people.profile(user),
  groups: userGroupsOf(model.client).all, groupsHidden: asGuest,
});
