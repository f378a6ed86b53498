// The bar above a conversation.
import { html } from "../ui/view.js";
import { count, plural, since } from "../lib/format.js";
import { RoomAvatar } from "../list/conversation-row.js";
import { keyName } from "../shell/keyboard.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";

const seals = { broken: "The history differs", verified: "History checked on this device" };

export function Header({ model, room, title, open, panel, onBack }) {
  const tool = (name, icon, label, more) =>
    html`<${IconButton} icon=${icon} label=${label} aria-pressed=${open === name} onClick=${panel(name)} ...${more} />`;
  const { root, state } = room.history ?? {};
  const broken = state === "broken"; // only then does the seal stand out
  return html`<header class="bar">
    <${IconButton} class="tool back" icon="back" label="Back to conversations" onClick=${onBack} />
    <button class="who" title="Details" onClick=${panel("info")}>
      <${RoomAvatar} model=${model} room=${room} size="s" />
      <span class="grow"><b class="cut" dir="auto" translate="no">${title}</b>
        <small class="soft cut">${room.private && html`<${Icon} name="lock" s />${model.privacy?.headline(room)}`}${about(model, room)}</small></span>
    </button>
    ${model.has("search") && tool("search", "search", "Search", { hint: `${keyName("Ctrl")} F` })}
    ${room.info?.pinned?.length > 0 && tool("pins", "pin", "Pinned messages")}
    ${root && tool("history", broken ? "alert" : "seal", seals[state] ?? "History", { class: broken ? "tool bad" : "tool wide" })}
    ${tool("info", "panel", "Details", { class: "tool wide" })}
  </header>`;
}

// The line below the name.
function about(model, room) {
  if (room.saved) return "Only you see them";
  if (room.direct) {
    if (model.people.disabled(room.other)) return "Account disabled";
    if (model.people.status(room.other)) return html`<bdi>${model.people.status(room.other)}</bdi>`; // the avatar shows the presence
    const state = model.presence(room.other);
    if (state) return state === "on" ? "Online" : "Away";
    const { seen } = model.client.presenceOf(room.other);
    return seen ? `Last seen ${since(seen)}` : model.people.handle(room.other);
  }
  const { member_count: members } = { ...room.info, ...room.row };
  if (!members) return "";
  const online = (room.info?.members ?? []).filter(({ user }) => user !== model.me && model.presence(user)).length;
  return `${plural(members, "member")}${online ? `, ${count(online + 1)} online` : ""}`;
}
