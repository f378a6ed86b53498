// Display names are chosen freely, in any script. These functions keep them from misleading the reader.
import { isolated, t } from "../i18n/translate.js";

export { fold as folded } from "../../sdk/searchtext.js";

/** Removes what could break the line or reorder the text around a name or title: control and bidirectional formatting characters. */
export const printable = (text = "") => text.replace(/\p{Bidi_C}/gu, "").replace(/[\p{Cc}\u2028\u2029]+/gu, " ");

/** The letters on an avatar; for a name without any, its first whole symbol. @param {string} name */
export function initials(name) {
  const letters = name.match(/(?<=(?:^|\s)[^\s\p{L}\p{N}\p{P}]*)[\p{L}\p{N}]\p{M}{0,2}/gu); // a word may begin with emoji
  if (!letters) return name.match(/\p{RI}{2}|\S(?:\ufe0f|\p{EMod}|[\u{e0020}-\u{e007f}]|\u200d.){0,8}/u)?.[0] ?? "";
  const two = letters.length > 1 && /\p{Cased}/u.test(letters[0]);
  return (letters[0] + (two ? letters.at(-1) : "")).toUpperCase();
}

/**
 * Returns a name up to the end of its first word, so leading emoji do not replace the name. A name that ends with an ID is kept whole.
 * @param {string} name
 */
export const shortName = (name) => isolated(name.endsWith(")") ? name : name.trim().match(/^\P{L}*\S*/u)?.[0] ?? "");

/** Whether an id was made by a machine and tells people nothing. chat.OpaqueID has the same rule. @param {string} user */
export const isOpaque = (user) => /^([^:]*:(?=.{20})|(?=[^:]{31,}$))(?!.*@).*\d.*\d/.test(user);

// Cyrillic, Greek and other characters that pass for the Latin letter below them, as small or as capital letters.
const twins = "авеһніјкморсѕтухԁαβεζηικμνορτυχı01i";
const latin = "abehhljkmopcstyxdabezhlkmnoptyxloll";

/** Equal for names that look alike, also when one imitates the "(id)" of a label. @param {string} name */
const skeleton = (name) =>
  name
    .normalize("NFKD")
    .replace(/[\p{M}\p{DI}\u0640]/gu, "") // U+0640 only stretches an Arabic word
    .toLowerCase()
    .replace(/\(.*|[\s\u2800]/g, "")
    .replace(/./g, (letter) => latin[twins.indexOf(letter)] ?? letter)
    .replaceAll("rn", "m");

/** Gives each user a label that no other known user seems to have. */
export class Labels {
  /** @type {Map<string, {name: string, key: string, address?: string}>} */
  #users = new Map();
  // By skeleton. The words for the reader are taken: "You", which untranslated messages use, its translation, and its other grammatical forms.
  #counts = new Map(["", "You", t("common.you"), ...t("people.formsOfYou").split(" ")].map((name) => [skeleton(name), 1]));

  /** @param {string} user @param {string} chosen the name in the profile @param {string} [address] from an identity provider */
  set(user, chosen = "", address) {
    const name = /[^\s\p{Cc}\p{DI}\u2800]/u.test(chosen) ? printable(chosen) : user;
    const key = user.startsWith("hook:") ? user : skeleton(name); // incoming webhooks may share a name, which ends with "(bot)"
    const old = this.#users.get(user);
    this.delete(user);
    this.#counts.set(key, this.#count(key) + 1);
    this.#users.set(user, { name, key, address: address ?? old?.address }); // a search may tell it where a profile does not
  }

  /** @param {string} user */
  delete(user) {
    const old = this.#users.get(user);
    if (!old) return;
    this.#users.delete(user);
    if (this.#count(old.key) > 1) this.#counts.set(old.key, this.#count(old.key) - 1);
    else this.#counts.delete(old.key);
  }

  /** @param {string} user */
  get(user) {
    const { name = user, key, address } = this.#users.get(user) ?? {};
    return name !== user && this.#count(key) > 1 ? `${isolated(name)} (${address ?? user})` : name;
  }

  /** What stands beside a name: the address, else an id that tells people something. @param {string} user */
  handle(user) {
    return this.#users.get(user)?.address ?? (isOpaque(user) ? "" : user);
  }

  #count(key) {
    return this.#counts.get(key) ?? 0;
  }
}
