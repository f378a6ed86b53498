/**
 * React components and hooks for chatnode. Import `@chatnode/client/react/style.css` too. See docs/guides/react.md.
 *
 * @packageDocumentation
 */
export { Attachment, Attachments, PhotoViewer, VoicePlayer } from "./attachment.js";
export { AttachButton, Tray, VoiceButton } from "./tray.js";
export { usePhoto } from "./use-media.js";
export { useVoiceRecorder } from "./use-voice-recorder.js";
export { Chat } from "./chat.js";
export { ConnectionStatus } from "./connection-status.js";
export { Conversation, Thread } from "./conversation.js";
export { Composer } from "./composer.js";
export { ComposerContext } from "./composer-context.js";
export { Suggestions } from "./suggestions.js";
export { ChatConfig } from "./config.js";
export { ConversationMenu, Members, NewConversation, Search } from "./conversation-dialogs.js";
export { ConversationItem } from "./conversation-item.js";
export { ConversationList } from "./conversation-list.js";
export { Header } from "./header.js";
export * from "./hooks.js";
export { Avatar } from "./avatar.js";
export { SystemMessage } from "./system-message.js";
export { Quote } from "./quote.js";
export { LinkCard } from "./link-card.js";
export { MessageButtons, NewPoll, PollOptions } from "./lazy-controls.js";
export { Reactions } from "./reactions.js";
export { DeleteDialog, MessageMenu, ReactionPicker, ReportDialog } from "./message-overlay.js";
export { MessageList, UnreadMarker } from "./message-list.js";
export { MessageText } from "./message-text.js";
export { Message } from "./message.js";
