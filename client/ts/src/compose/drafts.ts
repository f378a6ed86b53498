import type { Client } from "../client.js";
import { onConnected, perClient, Store } from "../state/store.js";
import { openTabs, tellTabs, type TabMessage, type Tabs } from "../state/tabs.js";
import { draftPrefixes, DraftStorage, placeOf } from "./draft-storage.js";
import { Draft, type DraftOwner } from "./draft.js";

/** Returns the drafts of a client. Every call returns the same object. */
export const draftsOf: (client: Client) => Drafts = /* @__PURE__ */ perClient((client) => new Drafts(client));

/** Returns the draft of a conversation, or of the thread that starts at `root`. The call has no side effects; see {@link Drafts.subscribe}. */
export const draftOf = (client: Client, conv: string, root = 0): Draft => draftsOf(client).get(conv, root);

/** All drafts of a client's user. Get it from {@link draftsOf}. */
export class Drafts {
  /** @internal */
  readonly storage: DraftStorage;
  /** Called when a draft was changed in this tab. @internal */
  onSave: ((draft: Draft) => void) | undefined;
  /** Whether {@link forget} has been called, here or in another tab. */
  forgotten = false;

  readonly #store = new Store({}, () => this.#run());
  readonly #all = new Map<string, Map<number, Draft>>();
  readonly #unsaved = new Set<Draft>();
  readonly #savedHere = new Set<Draft>();
  readonly #owner: DraftOwner;
  #loading: Promise<void> | undefined;
  #tabs: Tabs | undefined;

  constructor(private readonly client: Client) {
    this.storage = new DraftStorage(client);
    const rescue = () => [...this.#unsaved].forEach((draft) => draft.rescue());
    this.#owner = {
      storage: this.storage,
      unsaved: (draft, unsaved) => {
        this.#unsaved[unsaved ? "add" : "delete"](draft);
        for (const type of ["pagehide", "visibilitychange"]) globalThis[this.#unsaved.size ? "addEventListener" : "removeEventListener"]?.(type, rescue);
      },
      saving: (draft, written) => {
        this.#savedHere.add(draft);
        this.onSave?.(draft);
        written.then(() => this.#post({ draft: draft.key }), () => {});
      },
    };
  }

  /** Calls `listener` when any draft changes, and returns a function that removes it. While there are listeners, drafts follow the storage. */
  readonly subscribe = (listener: () => void): (() => void) => this.#store.subscribe(listener);

  get(conv: string, root = 0): Draft {
    const drafts = this.#all.get(conv) ?? new Map<number, Draft>();
    let draft = drafts.get(root);
    if (!draft) {
      draft = new Draft(this.#owner, conv, root);
      draft.listen(() => this.#store.publish({}));
      this.#all.set(conv, drafts.set(root, draft));
    }
    return draft;
  }

  /** Returns the first messages of the threads in which the user has begun a reply. */
  threadsOf(conv: string): number[] {
    return [...(this.#all.get(conv)?.values() ?? [])].filter(({ root, begun }) => root && begun).map(({ root }) => root);
  }

  /** Returns the keys of the loaded drafts that are not empty. @internal */
  keys(): string[] {
    return this.#list().filter(({ begun, reply, edit }) => begun || reply || edit).map(({ key }) => key);
  }

  /** Reads the stored drafts. It never rejects. */
  load(): Promise<void> {
    return (this.#loading ??= this.#load().catch(() => {}).finally(() => (this.#loading = undefined)));
  }

  /** Deletes the user's drafts from this device, and stores no more. Their other devices keep theirs. `signOut` calls it. */
  async forget(): Promise<void> {
    if (!this.client.user) return;
    this.#post({ forgotten: true });
    return this.#forget();
  }

  #forget(): Promise<void> {
    this.forgotten = true;
    const erased = this.storage.erase();
    for (const draft of this.#list()) draft.clear();
    return erased;
  }

  #list(): Draft[] {
    return [...this.#all.values()].flatMap((drafts) => [...drafts.values()]);
  }

  async #load(): Promise<void> {
    this.storage.rescue("", (local, own) => {
      for (const key of Object.keys(local)) {
        if (key.startsWith(own)) this.get(...placeOf(key.slice(own.length))).load(JSON.parse(local.getItem(key)!), true);
      }
    });
    const stored = new Map(await this.storage.list(draftPrefixes));
    if (this.storage.volatile) return;
    for (const key of stored.keys()) this.get(...placeOf(key));
    // A draft that was saved here may be newer than the list, or be kept in memory.
    await Promise.all(this.#list().map(async (draft) => (this.#savedHere.has(draft) ? draft.restore() : draft.load(stored.get(draft.key)))));
  }

  #run(): (() => void)[] {
    const { client } = this;
    this.#tabs = openTabs(client, ({ draft, forgotten }) => {
      if (draft) void this.get(...placeOf(draft)).restore();
      if (forgotten) this.#forget().catch(() => {}); // a write from this tab may have come after the other tab's deletion
    });
    const userKnown = !!client.user;
    // An app that enters the background disconnects, and its timers may never run.
    const saveAll = () => [...this.#unsaved].forEach((draft) => void draft.save());
    const stop = () => {
      this.#tabs?.close();
      this.#tabs = undefined;
    };
    void this.load();
    return [client.on("state", saveAll), onConnected(client, () => void (userKnown || this.load())), stop];
  }

  #post(message: TabMessage): void {
    if (this.#tabs) this.#tabs.post(message);
    else tellTabs(this.client, message);
  }
}
