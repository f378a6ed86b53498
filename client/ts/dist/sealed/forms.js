// Word forms for search. internal/content/searchquery/forms.go has the same rules, and explains them.
import { fold } from "../searchtext.js";
/** For each language, the stems and the endings that are interchangeable after them. */
const paradigms = new Map([
    ["en", [
            [/^[a-z]+[a-rt-z]$/, ",s"],
            [/^(?:[a-z]{2,}(?:[sxzo]|ch|sh))$/, ",es"],
            [/^[a-z]+[^aeiou]$/, "y,ies,ied,ying"],
            [/^(?:[a-z]{3,}[^aeiou]|fix|add|ask)$/, ",ed,ing"],
            [/^[a-z]{3,}[^aeio]$/, "e,es,ed,ing"],
            [/^(?:[a-z]+(?:l|oa|ar|ie)|lea)$/, "f,ves"],
            [/^(?:kni|wi|li)$/, "fe,ves"],
            [/^(?:[a-z]*(?:lys|cris|gnos))$/, "is,es"],
            [/^(?:[a-z]{2,})?m$/, "an,en"],
            [/^child$/, ",ren"],
            [/^pe$/, "rson,ople"],
        ]],
    ["de", [
            [/^[a-z]{2,}[^aeio]$/, ",e,em,en,er,ern,es,s"],
            [/^[a-z]{2,}e[lr]?$/, ",n,s"],
            [/^[a-z]{2,}[aio]$/, ",s"],
            [/^[a-z]{2,}ei$/, ",en"],
            [/^[a-z]{3,}in$/, ",nen"],
            [/^(?:[a-z]+nis|bus)$/, ",se,sen"],
            [/^[a-z]{4,}$/, "a,en"],
            [/^[a-z]{4,}$/, "um,en"],
        ]],
    ["es", [
            [/^[a-z]{2,}[a-rt-z]$/, ",s"],
            [/^[a-z]{2,}[dijlnrsuy]$/, ",es"],
            [/^[a-z]{2,}$/, "z,ces"],
        ]],
    ["ar", [
            [/^[ء-ي]{3,}$/, "ه,ات"],
            [/^[ء-ي]{3,}$/, ",ات,ون,ين"],
        ]],
]);
const uninflected = "new news it its hi his ha has even evening الله الذي التي الان".split(" ");
const articles = "ال وال بال فال كال لل ولل وبال ٱل".split(" ");
const particles = ["", "و", "ب", "ل"];
const inflect = (word, language) => (paradigms.get(language) ?? []).flatMap(([pattern, list]) => {
    const endings = list.split(",");
    const stems = endings.filter((ending) => word.endsWith(ending)).map((ending) => word.slice(0, word.length - ending.length));
    return stems.filter((stem) => pattern.test(stem)).flatMap((stem) => endings.map((ending) => stem + ending));
});
function arabicForms(word) {
    const bare = word.slice(articles.find((article) => word.startsWith(article) && word.length - article.length >= 2)?.length);
    return [articles[0] + word, ...[bare, ...inflect(bare, "ar")].flatMap((form) => [...particles, ...articles].map((start) => start + form))];
}
const formsIn = (word, language) => (language === "ar" && /^[ء-ي]{2,}$/.test(word) ? arabicForms(word) : inflect(word, language));
/** Returns another spelling of a word that folding does not unify, or else the word itself. */
function respell(typed, word, language) {
    if (language === "de" && /[äöü]/i.test(typed))
        return fold(typed.replace(/[äöü]/gi, "$&e"));
    if (language === "de" && word.length > 3)
        return word.replace(/([ae]ue)|([aou])e/g, "$1$2"); // Bauer and teuer have no umlaut
    if (language !== "ar")
        return word;
    const digits = "0123456789٠١٢٣٤٥٦٧٨٩";
    return /^[0-9٠-٩]{2,6}$/.test(word) ? word.replace(/./g, (digit) => digits.at(digits.indexOf(digit) - 10)) : word.replaceAll("ٱ", "ا");
}
/** Returns the forms of a word, given as typed and folded, in a list of languages such as "de-AT,en". */
export function formsOf(typed, word, languages) {
    if (uninflected.includes(word))
        return [];
    return languages.toLowerCase().split(",").flatMap((tag) => {
        const language = tag.trim().split("-")[0];
        const other = respell(typed, word, language);
        return [...formsIn(word, language), ...(other === word ? [] : [other, ...formsIn(other, language)])];
    });
}
