import { html } from "../ui/view.js";
import { Profiles } from "../../sdk/state/profiles.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { t } from "../i18n/translate.js";
import { newLabels } from "../people/names.js";

// The names that people have given themselves. Until one is known, the user id stands for it.
export class People extends Profiles {
  #model;
  #labels;

  /** @param {import("./model.js").Model} model */
  constructor(model) {
    const labels = newLabels();
    super({
      caller: model.session,
      storage: model.cache,
      taken: (user, profile) => (profile ? labels.set(user, profile.name, profile.address) : labels.delete(user)),
    });
    this.#model = model;
    this.#labels = labels;
  }

  /** Returns the users to offer wherever a person is picked. */
  known() {
    const groups = userGroupsOf(this.#model.client);
    return super.known().filter((id) => !groups.isHandle(id, this.profile(id)?.name));
  }

  name(user) {
    this.need(user);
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
    return this.profile(user)?.avatar;
  }

  /** @param {string} user */
  about(user) {
    return this.profile(user)?.about;
  }

  /** Returns the user's custom status as one line, or "" if there is none. @param {string} user */
  status(user) {
    const { emoji = "", text = "", expires_ms: expires = Infinity } = this.profile(user)?.status ?? {};
    return expires < Date.now() ? "" : `${emoji} ${text}`.trim();
  }

  /** Returns the label of a bot or a guest, as far as is known. @param {string} user */
  tag(user) {
    const { bot, guest } = this.profile(user) ?? {};
    return (bot || guest) && html`<span class="guest-label">${bot ? t("messages.bot") : t("people.guest")}</span>`;
  }

  /** Returns whether the user's account is disabled or deleted, as far as is known. @param {string} user */
  disabled(user) {
    return !!this.profile(user)?.disabled;
  }

  // A user with the name as they wrote it, for the rule of mentions.
  person(user) {
    return { user, name: this.profile(user)?.name };
  }

  /** Whether a name that nobody has yet is only invited: anybody could register it, and would get nothing of what it was given. */
  get invites() {
    return !document.querySelector("meta[name=registration][content=closed]");
  }

  /** @param {string} user */
  invited(user) {
    return this.unknown(user) && this.invites;
  }

  /** Takes whom a search has found. They are not kept, but others who look the same are told apart from them. */
  met(found) {
    for (const { user, name, address } of found) this.#labels.set(user, name, address);
    this.redraw();
  }
}
