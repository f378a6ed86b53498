/**
 * The TypeScript SDK for chatnode, for browsers and Node.js. Start with {@link connect} or `createClient`. README.md is a tutorial.
 *
 * @packageDocumentation
 */
import { Client } from "./client.js";
import { socketURL } from "./address.js";
import { Nodes } from "./nodes.js";
export { isUserActive, reportIdleness } from "./activity.js";
export { blobOf } from "./blob.js";
export { findChannels, joinChannel } from "./channels.js";
export { Client } from "./client.js";
export { syncDrafts } from "./compose/draft-sync.js";
export { draftOf, draftsOf } from "./compose/drafts.js";
export { contentOf } from "./content.js";
export { startConversation } from "./conversations.js";
export { createClient, signOut } from "./create.js";
export { ChatError, Rewound } from "./errors.js";
export { readDrafts, saveDraft } from "./drafts.js";
export { cancelScheduled, getScheduled, listScheduled, reschedule, schedule, watchScheduled, } from "./scheduled.js";
export { confirmEmail, emailAddresses, inviteByEmail, previewEmailLink, removeEmail, requestPasswordReset, verifyEmail } from "./email.js";
export { Feed } from "./feed.js";
export { filePath, Files } from "./files.js";
export { isOtherCluster, newID, setRandomSource } from "./ids.js";
export { createIncomingWebhook, incomingWebhooks, revokeIncomingWebhook, takeOverIncomingWebhook } from "./incoming.js";
export { findMentions, mayMentionEveryone, mentionedEveryone, mentionedUsers } from "./mention.js";
export { unmatchedMentions } from "./unmatched.js";
export { banUser, listRestrictions, restrictionOf, restrictUser, unbanUser, unrestrictUser } from "./moderation.js";
export { inviteLinkOf, listInviteLinks, revokeInviteLink } from "./moderation.js";
export { notifyOf, wantedOf } from "./notify.js";
export { followedThreads, followThread, markThread, threadState } from "./threads.js";
export { directID, isImported, isPrivate, privateID, structureOf, threadOf, writtenAt } from "./message.js";
export { downloadAttachment } from "./media/download.js";
export { filesOf } from "./media/file-client.js";
export { kindOf } from "./media/kinds.js";
export { stripLocation } from "./media/strip-location.js";
export { trayOf, traysOf } from "./media/tray.js";
export { attachmentsOf } from "./media/uploads.js";
export { Nodes } from "./nodes.js";
export { doNotDisturb, setDoNotDisturb, setStatus } from "./availability.js";
export { emailNotices, setEmailNotices } from "./email-notices.js";
export { findMembers, findPeople, inCommon, previewInvitation, setProfileData } from "./people.js";
export { profiles } from "./state/profiles.js";
export { commandOf, setCommands } from "./commands.js";
export { buttonsOf, clickButton, closePoll, pollOf } from "./controls.js";
export { deleteAllMessages, reportMessage, reportOf } from "./moderate.js";
export { ownReactions } from "./reactions.js";
export { dropPreview, firstLink, previewLink, whoReacted } from "./sharing.js";
export { Push } from "./push.js";
export { commonSeq } from "./rewind.js";
export { Session } from "./session.js";
export { BrowserStorage, MemoryStorage } from "./storage.js";
export { resumeStream, stream, streamTimeout } from "./stream.js";
export { Subscription } from "./subscription.js";
export { inboxOf } from "./state/inbox.js";
export { markAllRead, markConversationsRead } from "./state/mark-read.js";
export { peopleOf } from "./state/people.js";
export { repliesOf, timelineOf } from "./timeline.js";
export { addFactor, factorChallenge, reauthenticate, regenerateRecoveryCodes, removeFactor, signInChallenge, twoFactorStatus } from "./two-factor.js";
export { createPasskey, getPasskey, passkeysSupported } from "./passkeys.js";
export { getUserGroup, listUserGroups, userGroupReach } from "./user-groups.js";
/**
 * Creates a {@link Client} and starts connecting to one of the given nodes. It returns immediately; messages and requests
 * are queued until the connection is ready. Every node serves every conversation, so additional addresses are used for
 * failover.
 *
 * @example
 * ```ts
 * import { connect } from "@chatnode/client";
 *
 * const chat = connect("http://127.0.0.1:7400", { token });
 * await chat.create({ conv: "tea", kind: "group", title: "Tea" });
 * const ack = await chat.send({ conv: "tea", text: "Hello" });
 * console.log(ack.seq);
 * chat.close();
 * ```
 */
export function connect(nodes, options) {
    return new Client(nodes instanceof Nodes ? nodes : [nodes].flat().map(socketURL), options);
}
