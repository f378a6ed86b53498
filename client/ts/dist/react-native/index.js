/**
 * React Native components for chatnode. They need `react-native-safe-area-context`. See docs/guides/react-native.md.
 *
 * @packageDocumentation
 */
export { Attachment } from "./attachment.js";
export { Avatar } from "./avatar.js";
export { Chat } from "./chat.js";
export { Composer } from "./composer.js";
export { ChatConfig } from "./config.js";
export { ConnectionStatus } from "./connection-status.js";
export { ConversationItem } from "./conversation-item.js";
export { ConversationList } from "./conversation-list.js";
export { Conversation, Header, Thread } from "./conversation.js";
export { Details } from "./details.js";
export { DeviceProvider } from "./device.js";
export { MessageList } from "./message-list.js";
export { MessageMenu } from "./message-menu.js";
export { LinkCard, Quote, SystemMessage } from "./message-parts.js";
export { MessageText } from "./message-text.js";
export { Message } from "./message.js";
export { NewConversation } from "./new-conversation.js";
export { PhotoViewer } from "./photo-viewer.js";
export { MessageButtons, NewPoll, PollOptions } from "./message-controls.js";
export { ReactionPicker, Reactions } from "./reactions.js";
export { ChatScreen } from "./screen.js";
export { Search } from "./search.js";
export { useColors } from "./theme.js";
