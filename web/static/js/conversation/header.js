// The bar above a conversation.
import { html } from "../ui/view.js";
import { visibilityOf } from "../channels/visibility.js";
import { t } from "../i18n/translate.js";
import { clock, day, since } from "../lib/format.js";
import { RoomAvatar } from "../list/conversation-row.js";
import { isAddressed } from "../list/sections.js";
import { keyName } from "../shell/keyboard.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";

const CallButtons = lazy(() => import("../calls/header-buttons.js"), "CallButtons", "idle");
const Topic = lazy(() => import("./topic.js"), "Topic", "idle");
const HistoryAlert = lazy(() => import("./history-alert.js"), "HistoryAlert", "idle");

export function Header({ model, room, title, open, panel, onBack }) {
  const tool = (name, icon, label, more) =>
    html`<${IconButton} icon=${icon} label=${label} aria-pressed=${open === name} onClick=${panel(name)} ...${more} />`;
  const verification = room.history?.root && room.history.state;
  const visibility = visibilityOf(model, room);
  const from = history.state?.from; // the page of results from which the conversation was opened
  const waiting = !from && model.list().some((other) => other !== room && (isAddressed(other) || other.failed)); // a phone hides the list
  return html`<header class="bar" data-history=${verification}>
    <${IconButton} class="tool back${from ? " to-page" : waiting ? " waiting" : ""}" icon="back" label=${from ? t("common.back") : t("conversation.back")}
      aria-description=${waiting ? t("list.newMessages") : null} onClick=${onBack} />
    <button class="who${room.info?.topic ? " with-topic" : ""}" title=${t("conversation.details")} onClick=${panel("info")}>
      <${RoomAvatar} model=${model} room=${room} size="s" />
      <span class="grow"><b class="cut" dir="auto" translate="no">${title}</b>
        <small class="soft cut">${room.private && html`<${Icon} name="lock" s />${model.privacy?.headline(room)}`}
          ${visibility && html`<${Icon} name=${visibility.name} s />${visibility.label} · `}${about(model, room)}</small></span>
    </button>
    ${room.info?.topic && html`<${Topic} text=${room.info.topic} />`}
    ${model.has("calls") && html`<${CallButtons} model=${model} room=${room} />`}
    ${tool("search", "search", t("common.search"), { hint: `${keyName("Ctrl")} F`, "aria-pressed": null })}
    ${room.info?.pinned?.length > 0 && tool("pins", "pin", t("conversation.pinnedMessages"))}
    ${verification === "broken" && html`<${HistoryAlert} pressed=${open === "history"} onClick=${panel("history")} />`}
    ${tool("info", "panel", t("conversation.details"), { class: "tool wide" })}
  </header>`;
}

// The line below the name.
function about(model, room) {
  if (room.saved) return t("conversation.savedHint");
  if (room.direct) {
    if (model.people.disabled(room.other)) return t("people.accountDisabled");
    if (model.people.profile(room.other)?.bot) return t("messages.bot");
    if (model.people.status(room.other)) return html`<bdi>${model.people.status(room.other)}</bdi>`; // the avatar shows the presence
    if (model.paused(room.other)) return t("availability.doNotDisturb");
    const state = model.presence(room.other);
    if (state) return state === "on" ? t("people.online") : t("people.away");
    const { seen } = model.client.presenceOf(room.other);
    if (!seen) return model.people.handle(room.other);
    return day(seen) === day(Date.now()) ? t("people.lastSeenToday", { time: clock(seen) }) : t("people.lastSeenOn", { date: since(seen) });
  }
  const members = room.size;
  if (!members || members === Infinity) return "";
  const online = !room.crowded && room.info?.members.filter(({ user }) => user !== model.me && model.presence(user)).length;
  return online ? t("conversation.membersOnline", { count: members, online: online + 1 }) : t("common.memberCount", { count: members });
}
