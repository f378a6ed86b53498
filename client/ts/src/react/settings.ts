"use client";
// The language and the features, which the components for the web and for React Native share.
import { createContext, createElement, useContext, useEffect, useMemo, useSyncExternalStore, type ReactElement, type ReactNode } from "react";
import { catalogOf, loadLocale, onCatalog } from "./languages.js";
import { formatOf, type Format, type Texts } from "./texts.js";

/** The features that `false` turns off. The others appear where the token, the user's role and the server allow them. */
export interface Features {
  search?: boolean;
  newConversation?: boolean;
  members?: boolean;
  leave?: boolean;
  mute?: boolean;
  archive?: boolean;
  block?: boolean;
  threads?: boolean;
  typing?: boolean;
  receipts?: boolean;
  unreadMarker?: boolean;
  connectionStatus?: boolean;

  avatars?: boolean;
  systemMessages?: boolean;
  markdown?: boolean;
  messageMenu?: boolean;
  reactions?: boolean;
  edit?: boolean;
  delete?: boolean;
  quotes?: boolean;
  copy?: boolean;
  report?: boolean;
  linkPreviews?: boolean;

  mentions?: boolean;
  /** The button that creates a poll. Existing polls are always shown. */
  polls?: boolean;
  /** Once this has been false, the client keeps its drafts out of the storage. */
  drafts?: boolean;

  attachments?: boolean;
  photoViewer?: boolean;
  voice?: boolean;
}

/** The props of {@link ChatSettings}. */
export interface ChatSettingsProps {
  /** The language tag for texts, dates and numbers, such as "de". Texts exist in English, German, Spanish, Chinese and Arabic. */
  locale?: string;
  /** Replacements for any of `defaultTexts`. */
  texts?: Partial<Texts>;
  /** Turns features off, as in `{ voice: false }`. */
  features?: Features;
  children?: ReactNode;
}

const FormatContext = /* @__PURE__ */ createContext<Format | undefined>(undefined);
const FeaturesContext = /* @__PURE__ */ createContext<Features | undefined>(undefined);
let defaultFormat: Format | undefined;

/** Sets the language and the features of the hooks below it. `ChatConfig` includes it. */
export function ChatSettings({ locale, texts, features, children }: ChatSettingsProps): ReactElement {
  const catalog = useSyncExternalStore(onCatalog, () => catalogOf(locale), () => catalogOf(locale));
  useEffect(() => void loadLocale(locale).catch(() => {})); // after a failure, the texts stay English, and the next render tries again
  const format = useMemo(() => formatOf(locale, texts), [locale, texts, catalog]);
  return createElement(FormatContext.Provider, { value: format }, createElement(FeaturesContext.Provider, { value: features }, children));
}

/** Returns the functions that format texts and times for the nearest `ChatConfig`. */
export const useFormat = (): Format => useContext(FormatContext) ?? (defaultFormat ??= formatOf(undefined));

/** Returns false if the application has turned a feature off. */
export const useFeature = (feature: keyof Features): boolean => useContext(FeaturesContext)?.[feature] !== false;
