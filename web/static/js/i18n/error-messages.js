// The messages for the error codes and reasons in docs/reference/errors.md. Importing this module makes `errorText` use them.
import { dateAndTime } from "../lib/date-time.js";
import { formatSize } from "../lib/file-size.js";
import { clock, listOf } from "../lib/format.js";
import { highestLimit } from "../details/highest-limit.js";
import { setExplainer } from "./error-text.js";
import { isolated, t } from "./translate.js";

/**
 * Returns an error message, given the error's `args`, its `retryAfter`, and the `names` of the users that it refers to.
 * @typedef {(details: {limit: number, until: number, text?: string, retryAfter?: number, names: string[]}) => string} Message
 */

/** The error does not say whether the conversation is a group or a channel. @type {Message} */
function conversationFull({ limit }) {
  if (limit >= highestLimit.channel) return t("error.channelFull", { limit });
  return limit === highestLimit.group ? t("error.groupFull", { limit }) : t("error.conversationFull", { limit });
}

/** @type {Record<string, Message>} */
const byReason = {
  wrong_credentials: () => t("error.wrongCredentials"),
  wrong_password: () => t("error.wrongPassword"),
  password_too_short: ({ limit }) => t("error.passwordTooShort", { count: limit }),
  password_too_long: () => t("error.passwordTooLong"),
  password_sign_in_disabled: () => t("error.passwordSignInDisabled"),
  account_disabled: () => t("error.accountDisabled"),
  link_expired: () => t("error.linkExpired"),
  not_server_admin: () => t("error.notServerAdmin"),

  second_factor_required: () => t("error.secondFactorRequired"),
  second_factor_setup_required: () => t("error.secondFactorSetupRequired"),
  second_factor_no_quorum: () => t("error.secondFactorNoQuorum"),
  wrong_code: () => t("error.wrongCode"),
  authenticator_unreadable: () => t("error.authenticatorUnreadable"),
  code_used: () => t("error.codeUsed"),
  too_many_codes: ({ until }) => t("error.tooManyCodes", { time: clock(Math.ceil(until / 60_000) * 60_000) }),
  passkey_rejected: () => t("error.passkeyRejected"),
  passkey_needs_host: () => t("error.passkeyNeedsHost"),
  challenge_expired: () => t("error.challengeExpired"),
  recent_sign_in_required: () => t("error.staleLogin"),
  last_factor: () => t("error.lastFactor"),

  username_invalid: () => t("error.usernameInvalid"),
  username_taken: () => t("error.usernameTaken"),
  name_blank: () => t("error.nameBlank"),
  name_too_long: ({ limit }) => t("error.nameTooLong", { count: limit }),
  name_mixed_scripts: ({ text }) => t("error.nameMixedScripts", { word: text }),
  email_failed: () => t("error.emailFailed"),
  email_invalid: () => t("error.emailInvalid"),
  email_taken: () => t("error.emailTaken"),
  registration_closed: () => t("error.registrationClosed"),
  invitation_required: () => t("error.invitationRequired"),
  invitation_invalid: () => t("error.invitationInvalid"),
  invitation_expired: () => t("error.invitationExpired"),
  guest: () => t("error.guest"),
  guest_admin: () => t("error.guestAdmin"),
  invitation_used: () => t("error.invitationUsed"),
  invitation_for_existing_users: () => t("error.invitationForExistingUsers"),

  read_only: () => t("error.readOnly"),
  only_admins_post: () => t("error.onlyAdminsPost"),
  only_admins_mention_all: () => t("error.onlyAdminsMentionAll"),
  admin_required: () => t("error.adminRequired"),
  owner_required: () => t("error.ownerRequired"),
  not_joined: () => t("error.notJoined"),
  banned: () => t("error.banned"),
  restricted: ({ until }) => t("error.restricted", { time: dateAndTime(until) }),
  removed: () => t("error.removed"),
  blocked: () => t("error.blocked"),
  user_banned: ({ names }) => t("error.userBanned", { name: names[0] }),
  user_not_addable: ({ names }) => t("error.userNotAddable", { name: names[0] }),
  user_deleted: ({ names }) => t("error.userDeleted", { name: names[0] }),
  managed_by_provider: () => t("error.managedByProvider"),
  channel_archived: () => t("channels.archivedNotice"),
  abandoned: () => t("error.abandoned"),
  conversation_full: conversationFull,
  thread_full: ({ limit }) => t("error.threadFull", { limit }),

  rejected_by_app: ({ text }) => text || t("error.rejectedByApp"),
  message_too_long: () => t("messages.tooLong"),
  message_deleted: () => t("error.messageDeleted"),
  button_gone: () => t("error.buttonGone"),
  poll_closed: () => t("error.pollClosed"),
  forward_source_gone: () => t("error.forwardSourceGone"),
  slow_mode: () => t("error.slowMode"),
  clock_ahead: () => t("error.clockAhead"),
  too_many_mentions: ({ limit }) => t("error.tooManyMentions", { count: limit }),
  user_group_restricted: () => t("error.userGroupRestricted"),
  user_group_too_large: ({ limit }) => t("error.userGroupTooLarge", { limit }),
  too_many_attachments: ({ limit }) => t("error.tooManyAttachments", { count: limit }),
  own_reaction_limit: ({ limit }) => t("error.ownReactionLimit", { limit }),
  too_many_reactions: ({ limit }) => t("error.tooManyReactions", { count: limit }),
  too_many_pins: ({ limit }) => t("error.tooManyPins", { count: limit }),
  handle_invalid: () => t("error.handleInvalid"),
  is_user_group: ({ names }) => t("error.userGroupAsUser", { name: names[0] }),
  handle_taken: () => t("error.handleTaken"),
  user_group_limit: ({ limit }) => t("error.userGroupLimit", { limit }),

  time_out_of_range: () => t("error.timeOutOfRange"),
  already_sent: () => t("error.alreadySent"),
  schedule_revoked: () => t("error.scheduleRevoked"),
  schedule_missed: () => t("error.scheduleMissed"),

  call_full: ({ limit }) => t("error.callFull", { limit }),
  call_ended: () => t("error.callEnded"),
  call_answered_elsewhere: () => t("error.callAnsweredElsewhere"),
  call_seat_lost: () => t("error.callSeatLost"),
  calls_disabled: () => t("error.callsDisabled"),
  call_server_full: () => t("error.callServerFull"),
  call_media_failed: () => t("error.callMediaFailed"),
  too_many_calls: () => t("error.callsTooMany"),

  file_too_large: ({ limit }) => t("error.fileTooLarge", { size: formatSize(limit) }),
  storage_quota_exceeded: ({ limit }) => t("error.storageQuotaExceeded", { size: formatSize(limit) }),
  too_many_uploads: () => t("error.tooManyUploads"),
  search_empty: () => t("error.searchEmpty"),
  search_invalid_filter: ({ text }) => t("error.searchInvalidFilter", { examples: text }),
  search_too_long: () => t("error.searchTooLong"),
  search_invalid_date: () => t("error.searchInvalidDate", { example: "2026-03-01" }),

  limit_reached: ({ limit }) => t("error.limitReached", { limit }),
  feature_disabled: () => t("error.featureDisabled"),
  upgrade_required: () => t("error.upgradeRequired"),
  upgrade_blocked: () => t("error.upgradeBlocked"),
  not_enough_nodes: ({ limit }) => t("error.notEnoughNodes", { count: limit }),
  last_admin: ({ names }) => t("error.lastAdmin", { name: names[0] }),
  report_resolved: ({ names }) => t("error.reportResolved", { name: names[0] }),
  unknown_route: () => t("error.unknownRoute"),
  channel_not_public: () => t("error.channelNotPublic"),
  not_mappable: () => t("error.notMappable"),
};

const maxRetryAfter = 30_000; // ms; the SDK reports every longer delay as this one

/** @type {Message} */
const rateLimited = ({ retryAfter }) =>
  retryAfter && retryAfter < maxRetryAfter ? t("error.rateLimitedFor", { count: Math.ceil(retryAfter / 1000) }) : t("error.rateLimited");

const unknown = () => t("error.unknown");
const busy = () => t("error.busy");
const unavailable = () => t("error.unavailable");
const unsupported = () => t("error.unsupported");

/** @type {Record<string, Message>} */
const byCode = {
  internal: unknown,
  shutting_down: unavailable,
  slow_reader: unavailable,
  busy,
  rate_limited: rateLimited,
  unavailable,
  disk_full: () => t("error.diskFull"),
  moved: busy,
  not_leader: busy,
  behind: busy,
  timeout: () => t("error.timeout"),
  canceled: () => t("error.canceled"),
  predecessor_missing: unknown,
  stale_key: unknown,
  invalid: () => t("error.invalid"),
  unauthenticated: () => t("error.unauthenticated"),
  too_large: () => t("error.tooLarge"),
  invalid_utf8: () => t("error.invalidText"),
  unknown_type: unsupported,
  unsupported_version: unsupported,
  forbidden: () => t("error.forbidden"),
  not_found: () => t("error.notFound"),
  exists: () => t("error.exists"),
  conflict: () => t("error.conflict"),
  expired: () => t("error.expired"),
  member_limit: () => t("error.memberLimit"),
  last_owner: () => t("error.lastOwner"),
  already_member: () => t("error.alreadyMember"),
  not_member: () => t("error.notMember"),
  fixed_members: () => t("error.fixedMembers"),
  replaced: () => t("error.replaced"),
  wrong_cluster: () => t("error.wrongCluster"),
  bad_join_token: () => t("error.badJoinToken"),
  corrupt: () => t("error.corrupt"),
  stale_login: () => t("error.staleLogin"),

  // The codes of the SDK's encryption module.
  locked: () => t("error.locked"),
  denied: ({ names }) => t("error.denied", { name: names[0] }),
  outside: () => t("error.outside"),
  no_storage: () => t("encryption.needsStorage"),
  no_keys: ({ names }) => t("error.noKeys", { count: names.length, names: listOf(names.map(isolated)) }),
  rolled_back: () => t("error.rolledBack"),
  wrong_code: () => t("error.wrongCode"),
};

// An error may have no reason, and a newer node may send an unknown one. Both fall back to the code.
setExplainer((error, nameOf = (user) => user) => {
  const { code, reason, args, retryAfter, users = [] } = error ?? {};
  const names = (args?.user ? [args.user] : users).map((user) => nameOf(user));
  return (byReason[reason] ?? byCode[code])?.({ ...args, retryAfter, names });
});
