/**
 * React components and hooks for chatnode. Import `@chatnode/client/react/style.css` too. See docs/guides/react.md.
 *
 * @packageDocumentation
 */
export { Attachment, type AttachmentProps } from "./attachment.js";
export { Chat, ConnectionStatus, Conversation, Header, Thread, type ChatProps, type HeaderProps, type ThreadProps } from "./chat.js";
export { Composer, type ComposerProps } from "./composer.js";
export { ChatConfig, useFormat, type ChatConfigProps, type Components } from "./config.js";
export { ConversationItem, ConversationList, type ConversationItemProps, type ConversationListProps } from "./conversation-list.js";
export { ChatProvider, useChat, useConnection, useInbox, usePerson, useThread, useTimeline } from "./hooks.js";
export type { ChatProviderProps, ConnectionProps, TimelineView } from "./hooks.js";
export { MessageList, type MessageListProps } from "./message-list.js";
export { MessageText, type MessageTextProps } from "./message-text.js";
export { Message, type MessageProps } from "./message.js";
export { defaultTexts, type Format, type Plural, type Texts } from "./texts.js";
