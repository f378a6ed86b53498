import { type ReactElement } from "react";
/** The props of {@link Composer}. */
export interface ComposerProps {
    conv: string;
    /** Sends replies to the thread that starts at this message. */
    root?: number;
    autoFocus?: boolean;
}
/** The field for new messages and their files. Enter sends, and Shift+Enter starts a new line. Each conversation keeps its draft in memory. */
export declare function Composer({ conv, root, autoFocus }: ComposerProps): ReactElement | null;
