/** Returns a message in all languages, by language tag. web/bundle replaces the call with its result. */
declare function allLanguages(id: string): Record<string, string>;
