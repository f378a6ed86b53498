// The workspace's custom emoji. The web client looks up only the names that it displays, and reads the whole list when the user picks one.
// They are not used in encrypted conversations, because each lookup and download would reveal a message's content to the server.
import { html } from "../ui/view.js";
import { Files } from "../../sdk/files.js";
import { EmojiImage, EmojiImages } from "./images.js";
import { customNamesIn } from "./shortcodes.js";

/** @typedef {{name: string, url: string}} Listed */

const lifetime = 60_000; // ms after which a name or the list is read again when it is used
const namesPerRequest = 25; // keeps the URL short enough for proxies
const largeMax = 6; // emoji in a message without other text

export class CustomEmoji {
  #model;
  #images;
  /** @type {Map<string, {url?: string, time: number}>} also has the names that are no emoji */
  #known = new Map();
  /** @type {string[]} */
  #wanted = [];
  /** @type {{emoji: Promise<Listed[]>, time: number} | undefined} */
  #list;

  /** @param {import("../state/model.js").Model} model */
  constructor(model) {
    this.#model = model;
    this.#images = new EmojiImages(new Files(model.nodes, { session: model.session }));
  }

  close() {
    this.#images.close();
  }

  /** Returns the custom emoji in a text that are already known. Messages are redrawn when a lookup finds others. @param {string} text */
  rangesIn(text) {
    const found = customNamesIn(text).flatMap((range) => {
      const url = this.#urlOf(range.name);
      return url ? { ...range, url } : [];
    });
    const large = found.length <= largeMax && text.replace(/\s/g, "") === found.map(({ name }) => `:${name}:`).join("");
    return found.map(({ from, to, name, url }) => ({
      from, to, view: html`<${EmojiImage} images=${this.#images} name=${name} url=${url} large=${large} />`,
    }));
  }

  /** Returns all custom emoji. @returns {Promise<Listed[]>} */
  all() {
    if (!this.#list || Date.now() - this.#list.time > lifetime) this.#list = { emoji: this.#readAll(), time: Date.now() };
    return this.#list.emoji;
  }

  async #readAll() {
    const all = [];
    try {
      for (let next = ""; next !== undefined; ) {
        const page = await this.#model.session.http("GET", `/v1/emoji?page=${encodeURIComponent(next)}`);
        all.push(...page.emoji);
        next = page.next;
      }
    } catch (error) {
      this.#list = undefined;
      throw error;
    }
    this.#learn([...this.#known.keys()], all);
    return all;
  }

  /** @param {string} name */
  #urlOf(name) {
    const { url, time = 0 } = this.#known.get(name) ?? {};
    if (Date.now() - time > lifetime && this.#model.has("custom_emoji")) {
      this.#known.set(name, { url, time: Date.now() });
      if (this.#wanted.push(name) === 1) setTimeout(() => this.#lookUp());
    }
    return url;
  }

  async #lookUp() {
    const names = this.#wanted.splice(0);
    for (let i = 0; i < names.length; i += namesPerRequest) {
      const some = names.slice(i, i + namesPerRequest);
      try {
        const { emoji } = await this.#model.session.http("GET", `/v1/emoji?names=${some.map(encodeURIComponent)}`);
        this.#learn(some, emoji);
      } catch {
        for (const name of names.slice(i)) this.#known.set(name, { ...this.#known.get(name), time: 0 }); // the next render tries again
        return;
      }
    }
  }

  /** @param {string[]} asked the names that the response covers @param {Listed[]} found */
  #learn(asked, found) {
    const urls = new Map(found.map(({ name, url }) => [name, url]));
    const changed = asked.some((name) => this.#known.get(name)?.url !== urls.get(name));
    for (const name of [...asked, ...urls.keys()]) this.#known.set(name, { url: urls.get(name), time: Date.now() });
    if (changed) this.#model.people.redraw(); // which redraws all messages
  }
}

/** @type {import("../state/model.js").Model | undefined} */
let signedIn;

/** Returns whether the address is that of an encrypted conversation. */
export const inEncryptedConversation = () => /^\/c\/d(~|%7e){2}/i.test(location.pathname);

/** Returns the custom emoji if they can be used in the open conversation. */
export const usableEmoji = () => (signedIn?.has("custom_emoji") && !inEncryptedConversation() ? signedIn.emoji : undefined);

/** Gives the model its `emoji`. Returns the function that ends it. @param {import("../state/model.js").Model} model */
export function startCustomEmoji(model) {
  const emoji = new CustomEmoji(model);
  signedIn = Object.assign(model, { emoji });
  model.people.redraw();
  return () => {
    emoji.close();
    signedIn = undefined;
  };
}
