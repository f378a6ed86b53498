// Which text of a message is searched, and how it is normalized. The Go package internal/content/searchtext implements the same
// rules, and client/testdata/search.json tests both.
/** Matches an accent or an invisible character that is dropped when words are compared. */
export const ignored = /[\u0300-\u036f\u064b-\u065f\u0670\u20e3\ufe00-\ufe0f]|[\u0640\u00ad\u061c\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]|(?=\p{M})[\u0591-\u05c7]/u;
// Letters that Unicode normalization leaves unchanged, and what users type instead.
const letters = {
    "ی": "ي", "ى": "ي", "ک": "ك", "ة": "ه",
    "ß": "ss", "æ": "ae", "œ": "oe", "ø": "o", "đ": "d", "ð": "d", "þ": "th", "ħ": "h", "ł": "l", "ı": "i", "ς": "σ",
};
const kept = (text) => [...text].filter((char) => !ignored.test(char));
const foldChar = (char) => letters[char.toLowerCase()] ?? kept(char.normalize(char < "\u3040" ? "NFKD" : "NFKC")).map((part) => part.toLowerCase()).join("");
/** Normalizes text as search does, by removing differences in case, accents and character width. */
export const fold = (text) => /^[ -~]*$/.test(text) ? text.toLowerCase() : kept(text.normalize("NFC")).map(foldChar).join("").normalize("NFC");
/** Makes "#Release-planning" equal to "release planning", but not "C#" to "C". */
export const comparable = (name) => fold(name).replace(/^\s*#|[\s_-]+/g, " ").trim();
/** Decodes a run of percent escapes. Anything but printable text becomes a space, because search results display it. */
function decodeEscapes(run) {
    try {
        const text = decodeURIComponent(run);
        return /[\p{Cc}\p{Bidi_C}]/u.test(text) ? " " : text;
    }
    catch {
        return " ";
    }
}
/**
 * Returns the searchable text of a message. It begins with the body, which is followed by one line for each file name and
 * caption, for the title of the link preview, and for the decoded form of each URL that has percent escapes.
 */
export function searchableText(body, { attachments, preview }) {
    const links = (body.match(/https?:\/\/[!-~]+/gi) ?? []).filter((link) => /%[\da-f]{2}/i.test(link));
    const files = (attachments ?? []).flatMap(({ name, alt }) => [name, alt]);
    return [body, ...files, preview?.title, ...links.map((link) => link.replace(/(?:%[\da-f]{2})+/gi, decodeEscapes))].filter(Boolean).join("\n");
}
