/** Returns whether a query says where to search. */
export declare const namesConversation: (text: string) => boolean;
/** Returns the name after `in:` if a query has only one, and it is not a user's. */
export declare function onlyChannelName(text: string): string | undefined;
/** Parses a from: or in: operator that has a name as its value. `person` is true for a user's name. */
export declare function namedBy(part: string): {
    sign: string;
    operator: string | undefined;
    value: string;
    quoted: boolean;
    person: boolean;
} | undefined;
/** Replaces parts of a query. `replace` gets each part and the plain words after it, and returns how many parts its text stands for. */
export declare function replaceParts(text: string, replace: (part: string, following: string[]) => Promise<{
    text: string;
    used: number;
} | undefined>): Promise<string>;
/** Returns the operator at the end of a query, with the text before it. */
export declare function lastOperator(text: string): {
    before: string;
    sign: string;
    name: string;
    value: string;
} | undefined;
/** Removes an operator that the user is still typing. It gets suggestions instead of an error. */
export declare function finished(text: string): string;
/** Returns the operator for a sender, whose ID may be "me". */
export declare const fromUser: (user: string) => string;
/** Returns the operator for a group conversation or channel. */
export declare function inTitle(title: string): string;
/** Returns the date some days ago, such as 2026-12-31. */
export declare const day: (ago: number) => string;
