/** Returns the forms of a word, given as typed and folded, in a list of languages such as "de-AT,en". */
export declare function formsOf(typed: string, word: string, languages: string): string[];
