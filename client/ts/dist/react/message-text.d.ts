import { type ReactElement, type ReactNode } from "react";
/** The props of {@link MessageText}. */
export interface MessageTextProps {
    text: string;
    /** The media type. `text/markdown` gets emphasis, code and named links; any other type is plain text. */
    contentType?: string;
}
/** The text of a message, with its links. It never interprets HTML. */
export declare function MessageText({ text, contentType }: MessageTextProps): ReactElement;
/** A link to an address that a user chose. With any scheme other than http, https and mailto, it is plain text. */
export declare function Link({ href, children }: {
    href: string;
    children: ReactNode;
}): ReactElement;
