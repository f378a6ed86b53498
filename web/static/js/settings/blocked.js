// The settings page that lists the users whom the user has blocked.
import { html, useState } from "../ui/view.js";
import { useChanges } from "../lib/observable.js";

/** @param {{model: import("../state/model.js").Model}} props */
export function BlockedUsers({ model }) {
  const blocked = [...model.rooms.values()].filter((room) => room.row.blocked && !room.private);
  useChanges(model, model.people);
  const [failure, setFailure] = useState(null);
  const row = (room) => {
    const name = model.people.name(room.other);
    const unblock = () => room.set({ blocked: false }).then(() => setFailure(null), (error) => setFailure(error.message));
    return html`<li key=${room.id}><span class="grow"><bdi translate="no">${name}</bdi><small translate="no">${model.people.handle(room.other)}</small></span>
      <button class="btn s" aria-label="Unblock ${name}" onClick=${unblock}>Unblock</button></li>`;
  };
  return html`<div class="cards form">
    <p class="soft">Blocked users cannot message you or add you to groups, and their mentions do not notify you.</p>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}
    ${blocked.length ? html`<ul class="records">${blocked.map(row)}</ul>` : html`<p role="status">You have not blocked anyone.</p>`}</div>`;
}
