/**
 * React Native components for chatnode. They need `react-native-safe-area-context`. See docs/guides/react-native.md.
 *
 * @packageDocumentation
 */
export { Attachment, type AttachmentProps } from "./attachment.js";
export { Avatar, type AvatarProps } from "./avatar.js";
export { Chat, type ChatProps } from "./chat.js";
export { Composer, type ComposerProps } from "./composer.js";
export { ChatConfig, type ChatConfigProps, type Components } from "./config.js";
export { ConnectionStatus } from "./connection-status.js";
export { ConversationItem, type ConversationItemProps } from "./conversation-item.js";
export { ConversationList, type ConversationListProps } from "./conversation-list.js";
export { Conversation, Header, Thread, type ConversationProps, type HeaderProps, type ThreadProps } from "./conversation.js";
export { Details, type DetailsProps } from "./details.js";
export { DeviceProvider, type Destination, type Device } from "./device.js";
export { MessageList, type MessageListProps } from "./message-list.js";
export { MessageMenu, type MessageMenuProps } from "./message-menu.js";
export { LinkCard, Quote, SystemMessage, type LinkCardProps, type QuoteProps, type SystemMessageProps } from "./message-parts.js";
export { MessageText, type MessageTextProps } from "./message-text.js";
export { Message, type MessageProps } from "./message.js";
export { NewConversation, type NewConversationProps } from "./new-conversation.js";
export { PhotoViewer, type PhotoViewerProps } from "./photo-viewer.js";
export { MessageButtons, NewPoll, PollOptions } from "./message-controls.js";
export type { ControlsProps, NewPollProps } from "../react/use-controls.js";
export { ReactionPicker, Reactions, type ReactionPickerProps, type ReactionsProps } from "./reactions.js";
export { ChatScreen, type ChatScreenProps } from "./screen.js";
export { Search, type SearchProps } from "./search.js";
export { useColors, type Colors } from "./theme.js";
