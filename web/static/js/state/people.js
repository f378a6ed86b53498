import { profiles } from "../../sdk/index.js";
import { Observable } from "../lib/observable.js";
import { Labels } from "../people/names.js";

const asksMax = 4; // at once
const usersPerAsk = 50; // the longest ids still fit into an address that proxies take
// Nothing tells a page of a new name, so it asks again: rarely for all that it shows, and soon for who is active.
const trustFor = 300_000; // ms
const doubtAfter = 5000; // ms
const profilesMax = 2000; // beyond it, those that are no longer shown are dropped

// The names that people have given themselves. Until one is known, the user id stands for it.
export class People extends Observable {
  #model;
  #profiles = new Map();
  #labels = new Labels();
  #asked = new Map(); // user → when to ask again at the earliest
  #doubted = new Set();
  #trustedSince = Date.now();
  #wanted = new Set();
  #asking = 0;
  #unstored = new Set();
  #storing = false;
  #unknown = new Map(); // nobody has signed in under these yet; how often the service has said so
  version = 0;

  /** @param {import("./model.js").Model} model */
  constructor(model) {
    super();
    this.#model = model;
  }

  async load() {
    for (const [key, profile] of await this.#model.storage.list("person/")) this.#take(key.slice(7), profile);
    this.redraw();
  }

  name(user) {
    if (!this.#asked.has(user)) this.#want(user);
    return this.label(user);
  }

  /** The name as far as it is known; asks for nothing. @param {string} user */
  label(user) {
    return this.#labels.get(user);
  }

  /** @param {string} user */
  handle(user) {
    return this.#labels.handle(user);
  }

  /** @param {string} user */
  avatar(user) {
    return this.#profiles.get(user)?.avatar;
  }

  /** @param {string} user */
  about(user) {
    return this.#profiles.get(user)?.about;
  }

  /** Returns the user's custom status as one line, or "" if there is none. @param {string} user */
  status(user) {
    const { emoji = "", text = "", expires_ms: expires } = this.#profiles.get(user)?.status ?? {};
    return expires < Date.now() ? "" : `${emoji} ${text}`.trim();
  }

  /** Returns whether the user's account is disabled or deleted, as far as is known. @param {string} user */
  disabled(user) {
    return !!this.#profiles.get(user)?.disabled;
  }

  // A user with the name as they wrote it, for the rule of mentions.
  person(user) {
    return { user, name: this.#profiles.get(user)?.name };
  }

  unknown(user) {
    this.name(user);
    return this.#unknown.has(user);
  }

  /** Whether a name that nobody has yet is only invited: anybody could register it, and would get nothing of what it was given. */
  get invites() {
    return this.#model.has("people") && !document.querySelector("meta[name=registration][content=closed]");
  }

  /** @param {string} user */
  invited(user) {
    return this.unknown(user) && this.invites;
  }

  /** Has the name read again soon. @param {string} user */
  doubt(user) {
    if (this.#asked.has(user)) this.#doubted.add(user);
  }

  /** Asks for the names that are due. Call it every second while somebody looks. */
  refresh() {
    const now = Date.now();
    if (now - this.#trustedSince > trustFor) {
      this.#trustedSince = now;
      this.#dropUnused();
      for (const [user, due] of this.#asked) if (due <= now) this.#asked.delete(user);
      this.redraw(); // which asks for those that are still shown
    }
    for (const user of this.#doubted) if (!(this.#asked.get(user) > now)) this.#want(user);
  }

  #dropUnused() {
    for (const user of this.#profiles.keys()) {
      if (this.#profiles.size <= profilesMax) return;
      if (this.#asked.has(user)) continue;
      this.#profiles.delete(user);
      this.#labels.delete(user);
      this.#store(user);
    }
  }

  // Everybody whose name was needed so far.
  known() {
    return [...this.#profiles.keys()];
  }

  /** Takes whom a search has found. They are not kept, but others who look the same are told apart from them. */
  met(found) {
    for (const { user, name, address } of found) this.#labels.set(user, name, address);
    this.redraw();
  }

  set(user, profile) {
    const old = this.#profiles.get(user);
    if (["name", "about", "avatar", "address", "disabled", "status"].every((field) => JSON.stringify(old?.[field]) === JSON.stringify(profile[field]))) return;
    this.#take(user, profile);
    this.#store(user);
    this.redraw();
  }

  // Writes one profile at a time. A message is stored before it is sent, and must not wait behind the profiles of an audience.
  async #store(changed) {
    this.#unstored.add(changed);
    if (this.#storing) return;
    this.#storing = true;
    const { storage } = this.#model;
    for (const user of this.#unstored) {
      this.#unstored.delete(user);
      const profile = this.#profiles.get(user);
      await (profile ? storage.set(`person/${user}`, profile) : storage.delete(`person/${user}`)).catch(() => {});
    }
    this.#storing = false;
  }

  #take(user, profile) {
    this.#profiles.set(user, profile);
    this.#labels.set(user, profile.name, profile.address);
  }

  #want(user) {
    // The service says "unknown" only a few times, and those are needed for mistyped names.
    this.#asked.set(user, Date.now() + doubtAfter * 4 ** (this.#unknown.get(user) ?? 0));
    this.#doubted.delete(user);
    this.#wanted.add(user);
    this.#next();
  }

  async #next() {
    if (this.#asking >= asksMax || !this.#wanted.size) return;
    this.#asking++;
    await Promise.resolve(); // the rest of the page is drawn first, and says whose names it needs
    const users = [...this.#wanted].slice(0, this.#model.has("people") ? usersPerAsk : 1);
    for (const user of users) this.#wanted.delete(user);
    await this.#ask(users);
    this.#asking--;
    this.#next();
  }

  /** @param {string[]} users */
  async #ask(users) {
    const { session } = this.#model;
    const alone = (user) => session.http("GET", `/v1/users/${encodeURIComponent(user)}`);
    const before = new Map(users.map((user) => [user, this.#profiles.get(user)]));
    try {
      const read = await (users[1] ? profiles(session, users) : Promise.all(users.map(alone)));
      for (const { user, name = "", about = "", avatar, address, disabled, status, unknown } of read) {
        if (unknown) {
          this.#unknown.set(user, (this.#unknown.get(user) ?? 0) + 1);
          this.redraw();
        } else if (this.#unknown.delete(user)) this.redraw();
        if (before.get(user) === this.#profiles.get(user)) this.set(user, { name, about, avatar, address, disabled, status });
        else this.doubt(user); // what was saved meanwhile may be newer
      }
    } catch (error) {
      for (const user of users)
        if (error.retry) this.doubt(user); // until then the id is name enough
        else if (users[1]) await this.#ask([user]); // one malformed id must not cost the others their names
    }
  }

  // Has everything drawn again that shows a name, messages included.
  redraw() {
    this.version++;
    this.changed();
  }
}
