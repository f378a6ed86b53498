/**
 * React components and hooks for chatnode. Import `@chatnode/client/react/style.css` too. See docs/guides/react.md.
 *
 * @packageDocumentation
 */
export { Attachment, Attachments, PhotoViewer, VoicePlayer, type AttachmentProps, type AttachmentsProps } from "./attachment.js";
export { AttachButton, Tray, VoiceButton, type TrayProps } from "./tray.js";
export { usePhoto } from "./use-media.js";
export { useVoiceRecorder } from "./use-voice-recorder.js";
export type { VoiceButtonProps } from "./voice-button.js";
export type { PhotoViewerProps } from "./viewer.js";
export type { VoicePlayerProps } from "./voice-player.js";
export { Chat, type ChatProps } from "./chat.js";
export { ConnectionStatus } from "./connection-status.js";
export { Conversation, Thread, type ThreadProps } from "./conversation.js";
export { Composer, type ComposerProps } from "./composer.js";
export { ComposerContext, type ComposerContextProps } from "./composer-context.js";
export { Suggestions, type SuggestionsProps } from "./suggestions.js";
export { ChatConfig, type ChatConfigProps, type Components } from "./config.js";
export { ConversationMenu, Members, NewConversation, Search } from "./conversation-dialogs.js";
export { ConversationItem, type ConversationItemProps } from "./conversation-item.js";
export { ConversationList, type ConversationListProps } from "./conversation-list.js";
export type { ConversationMenuProps } from "./conversation-menu.js";
export { Header, type HeaderProps } from "./header.js";
export type { MembersProps } from "./members.js";
export type { NewConversationProps } from "./new-conversation.js";
export type { SearchProps } from "./search.js";
export * from "./hooks.js";
export { Avatar, type AvatarProps } from "./avatar.js";
export { SystemMessage, type SystemMessageProps } from "./system-message.js";
export { Quote, type QuoteProps } from "./quote.js";
export { LinkCard, type LinkCardProps } from "./link-card.js";
export { MessageButtons, NewPoll, PollOptions } from "./lazy-controls.js";
export type { ControlsProps, NewPollProps } from "./use-controls.js";
export { Reactions, type ReactionsProps } from "./reactions.js";
export type { MessageMenuProps } from "./message-menu.js";
export { DeleteDialog, MessageMenu, ReactionPicker, ReportDialog } from "./message-overlay.js";
export type { DeleteDialogProps, ReportDialogProps } from "./message-dialogs.js";
export type { ReactionPickerProps } from "./reaction-picker.js";
export { MessageList, UnreadMarker, type MessageListProps } from "./message-list.js";
export { MessageText, type MessageTextProps } from "./message-text.js";
export { Message, type MessageProps } from "./message.js";
