"use client";
import type { ComposerContextProps } from "./composer-context.js";
import type { SuggestionsProps } from "./suggestions.js";
import { createContext, useContext, type ComponentType, type ReactElement, type ReactNode } from "react";
import type { AttachmentProps } from "./attachment.js";
import type { ThreadProps } from "./conversation.js";
import type { ComposerProps } from "./composer.js";
import type { ConversationItemProps } from "./conversation-item.js";
import type { ConversationListProps } from "./conversation-list.js";
import type { ConversationMenuProps } from "./conversation-menu.js";
import type { HeaderProps } from "./header.js";
import type { MembersProps } from "./members.js";
import type { MessageListProps } from "./message-list.js";
import type { AvatarProps } from "./avatar.js";
import type { SystemMessageProps } from "./system-message.js";
import type { QuoteProps } from "./quote.js";
import type { LinkCardProps } from "./link-card.js";
import type { ReactionsProps } from "./reactions.js";
import type { MessageMenuProps } from "./message-menu.js";
import type { ReactionPickerProps } from "./reaction-picker.js";
import type { DeleteDialogProps, ReportDialogProps } from "./message-dialogs.js";
import type { MessageTextProps } from "./message-text.js";
import type { MessageProps } from "./message.js";
import type { NewConversationProps } from "./new-conversation.js";
import type { SearchProps } from "./search.js";
import { ChatSettings, type Features } from "./settings.js";
import type { Texts } from "./texts.js";
import type { TrayProps } from "./tray.js";
import type { ControlsProps, NewPollProps } from "./use-controls.js";
import type { VoiceButtonProps } from "./voice-button.js";
import type { PhotoViewerProps } from "./viewer.js";
import type { VoicePlayerProps } from "./voice-player.js";

/** The replaceable parts. Each replacement gets the props of the exported component with the same name, and may render that component. */
export interface Components {
  ConversationList?: ComponentType<ConversationListProps>;
  ConversationItem?: ComponentType<ConversationItemProps>;
  Header?: ComponentType<HeaderProps>;
  Search?: ComponentType<SearchProps>;
  NewConversation?: ComponentType<NewConversationProps>;
  Members?: ComponentType<MembersProps>;
  ConversationMenu?: ComponentType<ConversationMenuProps>;
  ConnectionStatus?: ComponentType;
  UnreadMarker?: ComponentType;
  MessageList?: ComponentType<MessageListProps>;
  Message?: ComponentType<MessageProps>;
  Avatar?: ComponentType<AvatarProps>;
  SystemMessage?: ComponentType<SystemMessageProps>;
  Quote?: ComponentType<QuoteProps>;
  LinkCard?: ComponentType<LinkCardProps>;
  Reactions?: ComponentType<ReactionsProps>;
  MessageMenu?: ComponentType<MessageMenuProps>;
  ReactionPicker?: ComponentType<ReactionPickerProps>;
  DeleteDialog?: ComponentType<DeleteDialogProps>;
  ReportDialog?: ComponentType<ReportDialogProps>;
  MessageButtons?: ComponentType<ControlsProps>;
  PollOptions?: ComponentType<ControlsProps>;
  NewPoll?: ComponentType<NewPollProps>;
  MessageText?: ComponentType<MessageTextProps>;
  Attachment?: ComponentType<AttachmentProps>;
  PhotoViewer?: ComponentType<PhotoViewerProps>;
  VoicePlayer?: ComponentType<VoicePlayerProps>;
  Tray?: ComponentType<TrayProps>;
  AttachButton?: ComponentType<TrayProps>;
  VoiceButton?: ComponentType<VoiceButtonProps>;
  Composer?: ComponentType<ComposerProps>;
  ComposerContext?: ComponentType<ComposerContextProps>;
  Suggestions?: ComponentType<SuggestionsProps>;
  Thread?: ComponentType<ThreadProps>;
}

/** The props of {@link ChatConfig}. */
export interface ChatConfigProps {
  /** The language tag for texts, dates and numbers, such as "de". Texts exist in English, German, Spanish, Chinese and Arabic. */
  locale?: string;
  /** Replacements for any of `defaultTexts`. */
  texts?: Partial<Texts>;
  /** Turns features off, as in `{ voice: false }`. */
  features?: Features;
  children?: ReactNode;
  /** Replacements for any of the parts. */
  components?: Components;
}

const ComponentsContext = /* @__PURE__ */ createContext<Components | undefined>(undefined);

/** Sets the language, the features and the parts of the components below it. It is optional. */
export function ChatConfig({ locale, texts, components, children, features }: ChatConfigProps): ReactElement {
  return (
    <ChatSettings locale={locale} texts={texts} features={features}>
      <ComponentsContext.Provider value={components}>{children}</ComponentsContext.Provider>
    </ChatSettings>
  );
}

/** Returns the parts that the application has replaced. */
export const useComponents = (): Components => useContext(ComponentsContext) ?? {};
