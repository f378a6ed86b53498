/** A text with one form for each plural category of the language. `Intl.PluralRules` selects the form for `{count}`. */
export type Plural = Partial<Record<Intl.LDMLPluralRule, string>> & {
    other: string;
};
/** The English texts of the components. Names in braces are placeholders. */
export declare const defaultTexts: {
    conversations: string;
    noConversations: string;
    moreConversations: string;
    chooseConversation: string;
    unread: Plural;
    author: string;
    attachments: Plural;
    encrypted: string;
    you: string;
    back: string;
    loading: string;
    connecting: string;
    disconnected: string;
    messages: string;
    noMessages: string;
    older: string;
    latest: string;
    deleted: string;
    edited: string;
    forwarded: string;
    sending: string;
    uploading: string;
    sent: string;
    read: string;
    readBy: Plural;
    notSent: string;
    retry: string;
    discard: string;
    typingOne: string;
    typingTwo: string;
    typingMany: string;
    thread: string;
    closeThread: string;
    reply: string;
    replies: Plural;
    write: string;
    writeReply: string;
    send: string;
    attach: string;
    removeFile: string;
    download: string;
    downloadFailed: string;
    readOnly: string;
    /** By the error's reason, or otherwise by its code; see docs/reference/errors.md. `other` covers the rest. */
    errors: Record<string, string>;
};
/** All texts of the components. */
export type Texts = typeof defaultTexts;
/** Formats texts and times for one locale. */
export interface Format {
    /** Returns a text with its placeholders replaced. */
    text(key: Exclude<keyof Texts, "errors">, values?: Record<string, string | number>): string;
    /** Returns the explanation of an error. */
    error(error: {
        code?: string;
        reason?: string;
        args?: object;
    } | undefined): string;
    number(value: number): string;
    time(ms: number): string;
    date(ms: number): string;
    /** Returns the time for today, and the date for any other day. */
    recent(ms: number): string;
}
/** Returns whether two times are on the same day in the device's time zone. */
export declare const sameDay: (a: number, b: number) => boolean;
/** Returns the formats of a locale. Without one, dates follow the browser's language, and plural forms follow English. */
export declare function formatOf(locale: string | undefined, texts?: Partial<Texts>): Format;
