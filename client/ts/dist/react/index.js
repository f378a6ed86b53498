/**
 * React components and hooks for chatnode. Import `@chatnode/client/react/style.css` too. See docs/guides/react.md.
 *
 * @packageDocumentation
 */
export { Attachment } from "./attachment.js";
export { Chat, ConnectionStatus, Conversation, Header, Thread } from "./chat.js";
export { Composer } from "./composer.js";
export { ChatConfig, useFormat } from "./config.js";
export { ConversationItem, ConversationList } from "./conversation-list.js";
export { ChatProvider, useChat, useConnection, useInbox, usePerson, useThread, useTimeline } from "./hooks.js";
export { MessageList } from "./message-list.js";
export { MessageText } from "./message-text.js";
export { Message } from "./message.js";
export { defaultTexts } from "./texts.js";
