import { html } from "../ui/view.js";
import { mayInvite } from "../details/roles.js";
import { RoomAvatar } from "../list/conversation-row.js";

/**
 * Stands in a conversation without messages, and offers a first step.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, tell: (dialog: string) => void}} props
 */
export function EmptyState({ model, room, tell }) {
  const button = (text, onClick) => html`<button class="btn" onClick=${onClick}>${text}</button>`;
  const greets = room.direct && !room.saved && room.writable && !room.row.blocked;
  return html`<div class="void begin"><${RoomAvatar} model=${model} room=${room} size="xl" />
    <p>${room.row.msg_no > 0 ? "Earlier messages are not shown here." : "Nobody has written here yet."}</p>
    <p>
      ${greets && button("👋 Say hello", () => room.send({ text: "👋" }))}
      ${mayInvite(room) && [button("Add people", () => tell("add")), " ", !room.private && button("Invite link", () => tell("invite"))]}
    </p></div>`;
}
