// Downloads the catalog of a language. The pages and the service workers share this module.
import { setCatalog } from "./translate.js";

/**
 * Returns the locale for dates and numbers. English follows only the browser's first language, because browsers append en-US to most lists.
 * @param {string} language @param {readonly string[]} preferred the browser's languages
 */
export function localeFor(language, preferred) {
  const own = (language === "en" ? preferred.slice(0, 1) : preferred).find((tag) => tag.split("-")[0] === language);
  return own?.match(/^[a-z]+(-[A-Z][a-z]{3}\b)?(-[A-Z]{2}\b|-\d{3}\b)?/)?.[0] ?? (language === "en" ? "en-GB" : language);
}

/**
 * Switches to a language. If its catalog cannot be downloaded, the language is English.
 * @param {string} language
 * @param {(name: string) => Promise<Response>} download fetches a file of web/dist/locales
 */
export async function loadLanguage(language, download) {
  const english = { language: "en", dir: "ltr", messages: {} };
  const parse = (/** @type {Response} */ response) => (response.ok ? response.json() : english);
  const loaded = language === "en" ? english : await download(`${language}.json`).then(parse).catch(() => english);
  setCatalog(loaded, localeFor(loaded.language, navigator.languages));
}
