/**
 * The TypeScript SDK for chatnode, for browsers and Node.js. Start with {@link connect} or `createClient`. README.md is a tutorial.
 *
 * @packageDocumentation
 */
import { Client } from "./client.js";
import { Nodes } from "./nodes.js";
import type { Options } from "./options.js";
import type { Sealer } from "./sealer.js";
export { isUserActive, reportIdleness } from "./activity.js";
export { blobOf, type FileSource, type MeasuredFile } from "./blob.js";
export { findChannels, joinChannel, type ChannelPage, type ListedChannel } from "./channels.js";
export { Client } from "./client.js";
export type { Draft, DraftEdit, MessageReference } from "./compose/draft.js";
export { syncDrafts, type DraftSync } from "./compose/draft-sync.js";
export { draftOf, draftsOf, type Drafts } from "./compose/drafts.js";
export { contentOf, type Content } from "./content.js";
export { startConversation, type NewConversation } from "./conversations.js";
export { createClient, signOut, type ClientOptions } from "./create.js";
export { ChatError, Rewound, type Code, type ErrorArgs } from "./errors.js";
export { readDrafts, saveDraft, type DraftChange } from "./drafts.js";
export { cancelScheduled, getScheduled, listScheduled, reschedule, schedule, watchScheduled, type Scheduled, type ScheduledContent, type ScheduledTime, } from "./scheduled.js";
export { confirmEmail, emailAddresses, inviteByEmail, previewEmailLink, removeEmail, requestPasswordReset, verifyEmail } from "./email.js";
export type { EmailAddress, EmailLink, Recipient } from "./email.js";
export { Feed, type FeedOptions } from "./feed.js";
export { filePath, Files } from "./files.js";
export type { History, Root } from "./history.js";
export { isOtherCluster, newID, setRandomSource } from "./ids.js";
export { createIncomingWebhook, incomingWebhooks, revokeIncomingWebhook, takeOverIncomingWebhook, type IncomingWebhook } from "./incoming.js";
export type { State } from "./link.js";
export { findMentions, mayMentionEveryone, mentionedEveryone, mentionedUsers, type Mention, type Person } from "./mention.js";
export { unmatchedMentions } from "./unmatched.js";
export { banUser, listRestrictions, restrictionOf, restrictUser, unbanUser, unrestrictUser, type Restriction } from "./moderation.js";
export { inviteLinkOf, listInviteLinks, revokeInviteLink, type InviteLink } from "./moderation.js";
export { notifyOf, wantedOf } from "./notify.js";
export { followedThreads, followThread, markThread, threadState, type Excerpt, type FollowedThread, type ThreadPage } from "./threads.js";
export { directID, isImported, isPrivate, privateID, structureOf, threadOf, writtenAt } from "./message.js";
export type { Message, Outgoing, Revision, Structure } from "./message.js";
export { downloadAttachment } from "./media/download.js";
export { filesOf } from "./media/file-client.js";
export type { FileUpload, UploadRecord, UploadState } from "./media/file-upload.js";
export { kindOf, type AttachmentKind } from "./media/kinds.js";
export { stripLocation } from "./media/strip-location.js";
export { trayOf, traysOf, type Tray, type Trays } from "./media/tray.js";
export { attachmentsOf, type MessageFile } from "./media/uploads.js";
export { Nodes } from "./nodes.js";
export type { CreateOptions, Events, HistoryOptions, Options } from "./options.js";
export { doNotDisturb, setDoNotDisturb, setStatus } from "./availability.js";
export type { CustomStatus, DoNotDisturb, QuietHours } from "./availability.js";
export { emailNotices, setEmailNotices } from "./email-notices.js";
export type { EmailNotices } from "./email-notices.js";
export { findMembers, findPeople, inCommon, previewInvitation, setProfileData } from "./people.js";
export { profiles } from "./state/profiles.js";
export { commandOf, setCommands } from "./commands.js";
export { buttonsOf, clickButton, closePoll, pollOf, type Poll, type PollOption } from "./controls.js";
export type { Command, Common, FoundMembers, FoundPeople, Offer, Profile } from "./people.js";
export type { PresenceState, Typing } from "./presence.js";
export { deleteAllMessages, reportMessage, reportOf, type Report } from "./moderate.js";
export { ownReactions } from "./reactions.js";
export { dropPreview, firstLink, previewLink, whoReacted } from "./sharing.js";
export type * from "./protocol.js";
export { Push } from "./push.js";
export { commonSeq, type Position, type Rewind } from "./rewind.js";
export type { Sealer } from "./sealer.js";
export { Session, type Credentials } from "./session.js";
export type { Socket, SocketClass } from "./socket.js";
export { BrowserStorage, MemoryStorage, type Storage } from "./storage.js";
export { resumeStream, stream, streamTimeout, type Chunks, type StreamOptions } from "./stream.js";
export { Subscription, type SubscribeOptions } from "./subscription.js";
export type { InboxFilter } from "./state/inbox-filter.js";
export { inboxOf, type Inbox, type InboxState, type RowSettings } from "./state/inbox.js";
export { markAllRead, markConversationsRead, type MarkedRead } from "./state/mark-read.js";
export { peopleOf, type People, type PersonState } from "./state/people.js";
export { repliesOf, timelineOf, type Timeline } from "./timeline.js";
export type { TimelineMessage, TimelineState } from "./state/snapshot.js";
export { addFactor, factorChallenge, reauthenticate, regenerateRecoveryCodes, removeFactor, signInChallenge, twoFactorStatus } from "./two-factor.js";
export type { Factor, FactorChallenge, FactorKind, FactorProof, TwoFactorStatus } from "./two-factor.js";
export { createPasskey, getPasskey, passkeysSupported } from "./passkeys.js";
export type { Progress, TransferOptions, Uploaded, UploadOptions } from "./upload.js";
export { getUserGroup, listUserGroups, userGroupReach, type UserGroup, type UserGroupReach } from "./user-groups.js";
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
export declare function connect<S extends Sealer = Sealer>(nodes: string | string[] | Nodes, options: Options<S>): Client<S>;
