/** A formatted range from `from` to `to`. Its content, without the markers, is the range from `start` to `end`. */
export interface Span {
    kind: "fence" | "code" | "url" | "link" | "em" | "strong" | "s";
    from: number;
    start: number;
    end: number;
    to: number;
}
/** Matches a letter of the scripts that put no space after a word. */
export declare const unspaced: RegExp;
/** Returns the code blocks of a text. A fence of four or five backticks encloses code that contains three. */
export declare function fencesIn(text: string): Span[];
/** Returns the spans of a text, ordered by `from`. Two spans are either disjoint or nested. With `plain`, only URLs count. */
export declare function parseInline(text: string, plain?: boolean): Span[];
/** Overwrites the markers of the spans with NUL, so that indexes still hold. With `proseOnly`, it overwrites code and links too. */
export declare function blank(text: string, spans: Span[], proseOnly?: boolean): string;
