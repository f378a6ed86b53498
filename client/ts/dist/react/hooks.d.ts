/**
 * React hooks for chatnode. They use no DOM API, so they also work in React Native.
 *
 * @packageDocumentation
 */
export { ChatProvider, useChat, useConnection, useInbox, usePerson } from "./provider.js";
export type { ChatProviderProps, ConnectionProps, OptionalUserProps } from "./provider.js";
export { useAuthor, useConversationTitle, useName, useTypingText } from "./names.js";
export { useBlocking, type Blocking } from "./use-blocking.js";
export { useConversationActions, type ConversationActions } from "./use-conversation-actions.js";
export { useControls, type Controls } from "./use-controls.js";
export { useConversations, useInboxItem, type Conversations, type InboxItem } from "./use-conversations.js";
export { useMembers, type MembersView } from "./use-members.js";
export { useOpenThread, useUnreadTargets, type ThreadTarget, type UnreadTargets } from "./use-navigation.js";
export type { ReadingView } from "../reading.js";
export { useReading, type SkippedMessages } from "./use-reading.js";
export { useRows, type TimelineRow, type TimelineRows } from "./use-rows.js";
export { usePeopleSearch, useSearch, type OfferedPerson, type SearchView } from "./use-search.js";
export { loadLocale } from "./languages.js";
export { ChatSettings, useFeature, useFormat, type ChatSettingsProps, type Features } from "./settings.js";
export { defaultTexts, type Format, type Plural, type Texts } from "./texts.js";
export type { MessageAction } from "../messages/actions.js";
export type { Block, Inline } from "../messages/tree.js";
export { useAvatar } from "./use-avatar.js";
export { useEmojiSearch } from "./use-emoji-search.js";
export { useEmojiImage, useQuickReactions } from "./use-emoji.js";
export { useMessageBlocks } from "./use-marks.js";
export { useMessageActions, useQuote, type MessageActions, type QuoteView, type Reaction } from "./use-message.js";
export { useSystemText } from "./use-system-text.js";
export type { AccountPermissions, Permissions } from "../access.js";
export { useGrants } from "./use-grants.js";
export { usePermissions } from "./use-permissions.js";
export { useTray, type TrayView } from "./use-tray.js";
export type { MentionHint } from "../compose/hints.js";
export { hintText } from "./composer-labels.js";
export { useComposer, type ComposerTarget, type ComposerView } from "./use-composer.js";
export { useDraftText } from "./use-draft.js";
export type { Suggestion } from "./use-mentions.js";
export type { TimelineView } from "./use-timeline.js";
export { useThread, useTimeline } from "./use-timeline.js";
