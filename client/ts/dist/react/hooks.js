/**
 * React hooks for chatnode. They use no DOM API, so they also work in React Native.
 *
 * @packageDocumentation
 */
export { ChatProvider, useChat, useConnection, useInbox, usePerson } from "./provider.js";
export { useAuthor, useConversationTitle, useName, useTypingText } from "./names.js";
export { useBlocking } from "./use-blocking.js";
export { useConversationActions } from "./use-conversation-actions.js";
export { useControls } from "./use-controls.js";
export { useConversations, useInboxItem } from "./use-conversations.js";
export { useMembers } from "./use-members.js";
export { useOpenThread, useUnreadTargets } from "./use-navigation.js";
export { useReading } from "./use-reading.js";
export { useRows } from "./use-rows.js";
export { usePeopleSearch, useSearch } from "./use-search.js";
export { loadLocale } from "./languages.js";
export { ChatSettings, useFeature, useFormat } from "./settings.js";
export { defaultTexts } from "./texts.js";
export { useAvatar } from "./use-avatar.js";
export { useEmojiSearch } from "./use-emoji-search.js";
export { useEmojiImage, useQuickReactions } from "./use-emoji.js";
export { useMessageBlocks } from "./use-marks.js";
export { useMessageActions, useQuote } from "./use-message.js";
export { useSystemText } from "./use-system-text.js";
export { useGrants } from "./use-grants.js";
export { usePermissions } from "./use-permissions.js";
export { useTray } from "./use-tray.js";
export { hintText } from "./composer-labels.js";
export { useComposer } from "./use-composer.js";
export { useDraftText } from "./use-draft.js";
export { useThread, useTimeline } from "./use-timeline.js";
