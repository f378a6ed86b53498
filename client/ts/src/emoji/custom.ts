// The workspace's custom emoji. A client looks up only the names that it displays, and reads the whole list when the user picks one.
// Do not use them in encrypted conversations, where each lookup and download would reveal a message's content to the server.
import type { Client } from "../client.js";
import type { EmojiMark } from "../messages/tree.js";
import { caches } from "../state/cache.js";
import { Observable } from "../state/observable.js";
import { onConnected, perClient } from "../state/store.js";
import { customNamesIn } from "./custom-names.js";

interface Listed {
  name: string;
  url: string;
}

const key = "custom-emoji";
const lifetime = 60_000; // ms after which a name or the list is read again when it is used
const namesPerRequest = 25; // keeps the URL short enough for proxies
const largeMax = 6; // emoji in a message without other text
const cachedMax = 200; // names

/** Returns the custom emoji of a client. */
export const customEmojiOf: (client: Client) => CustomEmoji = /* @__PURE__ */ perClient((client) => new CustomEmoji(client));

/** Resolves the names of custom emoji. */
export class CustomEmoji {
  readonly #changes = new Observable();
  readonly #known = new Map<string, { url?: string; time: number }>(); // includes the names that are not emoji
  readonly #wanted = new Set<string>();
  #list: { emoji: Promise<Listed[]>; time: number } | undefined;
  #version = 0;
  #started = false;

  constructor(private readonly client: Client) {}

  /** Returns a number that changes whenever the results of {@link rangesIn} do. */
  readonly getSnapshot = (): number => this.#version;

  /** Calls `listener` after every change, and returns a function that removes it. */
  readonly subscribe = (listener: () => void): (() => void) => {
    if (!this.#started) void this.#start();
    return this.#changes.listen(listener);
  };

  /** Returns the known custom emoji in a text, and looks up its other names. */
  rangesIn(text: string): EmojiMark[] {
    const found = customNamesIn(text).flatMap((range) => {
      const url = this.#urlOf(range.name);
      return url ? { ...range, url } : [];
    });
    const large = found.length <= largeMax && text.replace(/\s/g, "") === found.map(({ name }) => `:${name}:`).join("");
    return found.map((range) => ({ ...range, large }));
  }

  /** Returns all custom emoji. */
  all(): Promise<Listed[]> {
    if (!this.#list || Date.now() - this.#list.time > lifetime) this.#list = { emoji: this.#readAll(), time: Date.now() };
    return this.#list.emoji;
  }

  async #start(): Promise<void> {
    this.#started = true;
    onConnected(this.client, () => void this.#lookUp());
    const cached = ((await caches.get(this.client)?.get(key)) as Listed[] | undefined) ?? [];
    for (const { name, url } of cached) if (!this.#known.get(name)?.time) this.#known.set(name, { url, time: 0 });
    if (cached.length) this.#changed();
  }

  async #readAll(): Promise<Listed[]> {
    const all: Listed[] = [];
    try {
      for (let next: string | undefined = ""; next !== undefined; ) {
        const page: { emoji: Listed[]; next?: string } = await this.client.http("GET", `/v1/emoji?page=${encodeURIComponent(next)}`);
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

  #urlOf(name: string): string | undefined {
    const { url, time = 0 } = this.#known.get(name) ?? {};
    if (Date.now() - time > lifetime) {
      this.#wanted.add(name);
      if (this.client.welcome) queueMicrotask(() => void this.#lookUp());
    }
    return url;
  }

  async #lookUp(): Promise<void> {
    if (!this.client.welcome) return;
    const names = [...this.#wanted];
    const stamp = (name: string, time: number) => this.#known.set(name, { ...this.#known.get(name), time });
    this.#wanted.clear();
    for (const name of names) stamp(name, Date.now());
    for (let i = 0; i < names.length; i += namesPerRequest) {
      const some = names.slice(i, i + namesPerRequest);
      try {
        const { emoji } = await this.client.http<{ emoji: Listed[] }>("GET", `/v1/emoji?names=${some.map(encodeURIComponent).join()}`);
        this.#learn(some, emoji);
      } catch {
        // The next use or connection tries again.
        for (const name of names.slice(i)) {
          stamp(name, 0);
          this.#wanted.add(name);
        }
        return;
      }
    }
  }

  /** `asked` are the names that the response covers. */
  #learn(asked: string[], found: Listed[]): void {
    const urls = new Map(found.map(({ name, url }) => [name, url]));
    const changed = asked.some((name) => this.#known.get(name)?.url !== urls.get(name));
    for (const name of [...asked, ...urls.keys()]) this.#known.set(name, { url: urls.get(name), time: Date.now() });
    if (!changed) return;
    void caches.get(this.client)?.set(key, [...this.#known].flatMap(([name, { url }]) => (url ? { name, url } : [])).slice(0, cachedMax));
    this.#changed();
  }

  #changed(): void {
    this.#version++;
    this.#changes.changed();
  }
}
