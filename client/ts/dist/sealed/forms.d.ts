/** Returns the forms of a folded word in a list of languages such as "de-AT,en". */
export declare function formsOf(word: string, languages: string): string[];
