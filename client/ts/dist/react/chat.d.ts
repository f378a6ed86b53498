import { type ReactElement } from "react";
/** The props of {@link Chat}. */
export interface ChatProps {
    /** The open conversation, or null for none. If it is undefined, the component keeps the selection itself. */
    conv?: string | null;
    /** Called when the user opens a conversation or returns to the list. */
    onSelect?(this: void, conv: string | null): void;
}
/** The props of {@link Conversation} and {@link Header}. */
export interface HeaderProps {
    conv: string;
    /** Adds a back button, which is visible when the conversation list is not. */
    onBack?(this: void): void;
}
/** The props of {@link Thread}. */
export interface ThreadProps {
    conv: string;
    /** The sequence number of the thread's first message. */
    root: number;
    onClose(this: void): void;
}
/** A complete chat: the conversation list, the open conversation and its threads. It fills its parent, and shows one pane if that is narrow. */
export declare function Chat({ conv: controlled, onSelect }: ChatProps): ReactElement;
/** One conversation, with its header, messages, composer and threads. */
export declare function Conversation(props: HeaderProps): ReactElement;
/** The title of a conversation. */
export declare function Header({ conv, onBack }: HeaderProps): ReactElement;
/** A message with its replies, and a composer for more. Escape closes it. */
export declare function Thread({ conv, root, onClose }: ThreadProps): ReactElement;
/** A notice that is visible while the client is not connected. */
export declare function ConnectionStatus(): ReactElement;
