import { type ComponentType, type ReactElement, type ReactNode } from "react";
import type { AttachmentProps } from "./attachment.js";
import type { HeaderProps, ThreadProps } from "./chat.js";
import type { ComposerProps } from "./composer.js";
import type { ConversationItemProps, ConversationListProps } from "./conversation-list.js";
import type { MessageListProps } from "./message-list.js";
import type { MessageTextProps } from "./message-text.js";
import type { MessageProps } from "./message.js";
import { type Format, type Texts } from "./texts.js";
/** The replaceable parts. Each replacement gets the props of the exported component with the same name, and may render that component. */
export interface Components {
    ConversationList?: ComponentType<ConversationListProps>;
    ConversationItem?: ComponentType<ConversationItemProps>;
    Header?: ComponentType<HeaderProps>;
    MessageList?: ComponentType<MessageListProps>;
    Message?: ComponentType<MessageProps>;
    MessageText?: ComponentType<MessageTextProps>;
    Attachment?: ComponentType<AttachmentProps>;
    Composer?: ComponentType<ComposerProps>;
    Thread?: ComponentType<ThreadProps>;
}
/** The props of {@link ChatConfig}. */
export interface ChatConfigProps {
    /** The language tag for dates, numbers and plural forms, such as "de". */
    locale?: string;
    /** Replacements for any of `defaultTexts`. */
    texts?: Partial<Texts>;
    /** Replacements for any of the parts. */
    components?: Components;
    children?: ReactNode;
}
/** Sets the language and the parts of the components below it. It is optional. */
export declare function ChatConfig({ locale, texts, components, children }: ChatConfigProps): ReactElement;
/** Returns the functions that format texts and times for the nearest {@link ChatConfig}. */
export declare const useFormat: () => Format;
/** Returns the parts that the application has replaced. */
export declare const useComponents: () => Components;
