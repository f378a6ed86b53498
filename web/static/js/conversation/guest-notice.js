import { html, useEffect, useState } from "../ui/view.js";
import { watchGuests } from "../../sdk/compose/guests.js";
import { membersVersionOf } from "../../sdk/state/membership.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { Icon } from "../ui/icons.js";

/**
 * Tells a member that a conversation has guests, so that they know who will read a message. Show it wherever text can be sent. `named` adds
 * the conversation's name, where a text goes to several.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, draft?: import("../../sdk/index.js").Draft, named?: boolean}} props
 */
export function GuestNotice({ model, room, draft = room.draft, named }) {
  const { people } = model;
  useChanges(people, room, room.rowChanges);
  const [withGuests, setWithGuests] = useState(""); // a conversation's ID
  const members = membersVersionOf(room);
  useEffect(() => {
    if (room.direct) return people.doubt(room.other);
    if (!room.ended) return watchGuests(model.client, room.id, (some) => setWithGuests(some ? room.id : ""), draft, members);
  }, [room, members]);
  if (room.asGuest || (room.direct ? !people.need(room.other)?.guest : withGuests !== room.id)) return null;
  const ofGroup = named ? t("conversation.hasGuestsNamed", { title: model.title(room) }) : t("conversation.hasGuests");
  return html`<p class="guest-notice soft" role="status"><${Icon} name="user" s />
    ${room.direct ? t("conversation.withGuest", { name: people.name(room.other) }) : ofGroup}</p>`;
}
