// Finds the shortcodes of custom emoji in a message.
// Matches code, even if it is not closed.
const code = /```.*?(?:```|$)|`[^`\n]*`?/gs;
// The characters are those of internal/content/customemoji.
const customRun = /(?<!:)(?::[\p{Ll}\p{Lo}\p{Lm}\p{Mc}\p{Mn}\d_+-]{1,62}:)+(?!:)/gu;
const customMax = 100; // in one paragraph
/** Overwrites all code, so that indexes still hold. */
export const withoutCode = (text) => text.replace(code, (part) => "`".repeat(part.length));
/** Returns the names in a text that may be custom emoji. Those in code do not count, nor do those in the middle of a word, as in 10:30:45. */
export function customNamesIn(text) {
    const inWord = ({ 0: run, index }) => /^[a-z\d]{2}$/i.test(text.charAt(index - 1) + text.charAt(index + run.length));
    const namesOf = (run) => [...run[0].matchAll(/:(.+?):/g)].map(({ 0: whole, 1: name = "", index }) => ({ from: run.index + index, to: run.index + index + whole.length, name }));
    return [...withoutCode(text).matchAll(customRun)].filter((run) => !inWord(run)).flatMap(namesOf).slice(0, customMax);
}
