import { type ComponentType, type ReactElement, type ReactNode } from "react";
import { type ChatSettingsProps } from "../react/settings.js";
import type { ControlsProps, NewPollProps } from "../react/use-controls.js";
import type { AttachmentProps } from "./attachment.js";
import type { AvatarProps } from "./avatar.js";
import type { ComposerProps } from "./composer.js";
import type { ConversationItemProps } from "./conversation-item.js";
import type { ConversationListProps } from "./conversation-list.js";
import type { HeaderProps, ThreadProps } from "./conversation.js";
import type { DetailsProps } from "./details.js";
import type { MessageListProps } from "./message-list.js";
import type { MessageMenuProps } from "./message-menu.js";
import type { LinkCardProps, QuoteProps, SystemMessageProps } from "./message-parts.js";
import type { MessageTextProps } from "./message-text.js";
import type { MessageProps } from "./message.js";
import type { NewConversationProps } from "./new-conversation.js";
import type { PhotoViewerProps } from "./photo-viewer.js";
import type { ReactionPickerProps, ReactionsProps } from "./reactions.js";
import type { SearchProps } from "./search.js";
import { type Colors } from "./theme.js";
/** The replaceable parts. Each replacement gets the props of the exported component with the same name, and may render that component. */
export interface Components {
    Attachment?: ComponentType<AttachmentProps>;
    Avatar?: ComponentType<AvatarProps>;
    Composer?: ComponentType<ComposerProps>;
    ConversationItem?: ComponentType<ConversationItemProps>;
    ConversationList?: ComponentType<ConversationListProps>;
    Details?: ComponentType<DetailsProps>;
    Header?: ComponentType<HeaderProps>;
    LinkCard?: ComponentType<LinkCardProps>;
    Message?: ComponentType<MessageProps>;
    MessageButtons?: ComponentType<ControlsProps>;
    MessageList?: ComponentType<MessageListProps>;
    MessageMenu?: ComponentType<MessageMenuProps>;
    MessageText?: ComponentType<MessageTextProps>;
    NewConversation?: ComponentType<NewConversationProps>;
    NewPoll?: ComponentType<NewPollProps>;
    PhotoViewer?: ComponentType<PhotoViewerProps>;
    PollOptions?: ComponentType<ControlsProps>;
    Quote?: ComponentType<QuoteProps>;
    ReactionPicker?: ComponentType<ReactionPickerProps>;
    Reactions?: ComponentType<ReactionsProps>;
    Search?: ComponentType<SearchProps>;
    SystemMessage?: ComponentType<SystemMessageProps>;
    Thread?: ComponentType<ThreadProps>;
}
/** The props of {@link ChatConfig}. `locale` and `scheme` default to the phone's settings. */
export interface ChatConfigProps extends ChatSettingsProps {
    scheme?: "light" | "dark";
    /** Replacements for any of the scheme's colors. */
    colors?: Partial<Colors>;
    /** Replacements for any of the parts. */
    components?: Components;
}
/** Sets the language, the colors, the features and the parts of the components below it. It is optional. */
export declare function ChatConfig({ scheme, colors, components, locale, children, ...settings }: ChatConfigProps): ReactElement;
/** Applies the phone's settings, unless the app has a {@link ChatConfig}. */
export declare function DefaultConfig({ children }: {
    children: ReactNode;
}): ReactElement;
/** Returns the parts that the app has replaced. */
export declare const useComponents: () => Components;
