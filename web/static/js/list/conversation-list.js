// The conversations of the user.
import { html, useRef, useState } from "../ui/view.js";
import { Encryption } from "../encryption/loader.js";
import { useChanges } from "../lib/observable.js";
import { Install } from "../pwa/installable.js";
import { keyName } from "../shell/keyboard.js";
import { Avatar } from "../ui/avatar.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { lazy } from "../ui/lazy.js";
import { ConversationRow } from "./conversation-row.js";

export const FirstSteps = lazy(() => import("./first-steps.js"), "FirstSteps", "idle");
const MentionList = lazy(() => import("./mention-list.js"), "MentionList", "idle");
const QuickSwitcher = lazy(() => import("../search/quick-switcher.js"), "QuickSwitcher", "idle");

const rowsMore = 60;
// Rows stay in place for a pointer that moves, but not for one that was left lying there.
const holdAfterMove = 2000; // ms
const holdAfterLeave = 1000; // ms
const filters = {
  all: ["All", () => true],
  unread: ["Unread", (row) => row.unread > 0 || row.threads || row.marked_unread],
  mentions: ["Mentions", () => false], // messages in place of conversations
  archived: ["Archived", ({ archived }) => archived],
};

const nothing = { all: "All your conversations are archived.", unread: "You have read everything.", archived: "Nothing is archived." };
const unstored = html`<p class="note">This browser stores nothing for this site. A reload signs you out and deletes what is not sent.</p>`;

const says = { offline: "Offline", reconnecting: "Reconnecting…", readonly: "Read only for now", invalid: "Not connected" };

export function ConversationList({ model, open, go, tell }) {
  useChanges(model, model.people, model.status);
  const [query, setQuery] = useState("");
  const [only, setOnly] = useState("all");
  const [shown, setShown] = useState(rowsMore); // rows in the page
  const area = useRef();
  const aim = () => model.hold(holdAfterMove);
  const fits = ({ row }) => !!row.archived === (only === "archived") && (filters[only][1](row) || row === open?.row);
  const all = model.list();
  const rooms = all.filter(fits);
  // The first ones are always there, the others when they have something.
  const always = model.has("search") ? 3 : 2;
  const offered = Object.keys(filters).filter(
    (name, i) => i < always || name === only || all.some(({ row }) => filters[name][1](row)),
  );
  const more = ({ target }) => {
    if (target.scrollHeight - target.scrollTop < 3 * target.clientHeight)
      setShown(Math.max(shown, Math.min(rooms.length, shown) + rowsMore));
  };
  const pick = (address) => {
    setQuery("");
    go(address);
  };
  const onKeyDown = (event) => {
    const finding = event.target.matches(".seek input");
    const all = [...area.current.querySelectorAll(".conv, .finder button")];
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (event.key === "Enter" && finding && query.trim()) all[0]?.click();
    else if (event.key === "Escape" && query) setQuery("");
    else if (step && !event.altKey) (all[all.indexOf(document.activeElement) + step] ?? event.target).focus();
    else return;
    event.preventDefault();
  };
  const filter = (name) => html`<button aria-pressed=${only === name} onClick=${() => setOnly(name)}>${filters[name][0]}</button>`;
  const row = (room) => html`<${ConversationRow} key=${room.id} model=${model} room=${room} open=${open === room} go=${pick} />`;
  const content = () => {
    if (query.trim()) return html`<${QuickSwitcher} model=${model} query=${query} open=${open} go=${pick} />`;
    if (only === "mentions") return html`<${MentionList} model=${model} go=${pick} />`;
    if (rooms.length) return html`<ul class="scroll" role="list" onScroll=${more}>${rooms.slice(0, shown).map(row)}</ul>`;
    if (all.length) return html`<div class="void"><p>${nothing[only]}</p></div>`;
    if (!model.loaded) return html`<${Skeleton} />`;
    return html`<div class="void"><h2>No conversations yet</h2><div class="slim"><${FirstSteps} model=${model} tell=${tell} /></div></div>`;
  };

  return html`<nav class="list" aria-label="Conversations" ref=${area} onKeyDown=${onKeyDown}
    onPointerMove=${aim} onPointerDown=${aim} onFocusIn=${aim} onPointerLeave=${() => model.hold(holdAfterLeave)}>
    <${Bar} model=${model} tell=${tell} />
    <div class="top">
      <label class="seek"><${Icon} name="search" s />
        <input type="search" placeholder=${model.has("search") ? "Search or go to" : "Go to"} aria-label="Search or go to a conversation"
          value=${query} onInput=${(event) => setQuery(event.target.value)} />
        <kbd>${keyName("Ctrl")} K</kbd></label>
      <div class="seg" role="group" aria-label="Show">${offered.map(filter)}</div>
      ${!model.session.stored && unstored}
    </div>
    ${content()}${model.privacy?.inUse && html`<${Encryption} part="AccountBanners" model=${model} />`}<${Install} /></nav>`;
}

function Bar({ model, tell }) {
  const name = model.people.name(model.me);
  const status = says[model.status.now];
  return html`<header class="bar">
    <button class="meb" title="You and settings" onClick=${() => tell("settings")}>
      <${Avatar} id=${model.me} name=${name} size="s" /><span class="sr">You and settings</span></button>
    <div class="grow"><h2 class="cut" dir="auto" translate="no">${name}</h2>${status && html`<p class="soft">${status}</p>`}</div>
    ${model.has("channels") && html`<${IconButton} icon="hash" label="Browse channels" onClick=${() => tell("browse")} />`}
    <${IconButton} icon="compose" label="New conversation" onClick=${() => tell("create")} /></header>`;
}

export const Skeleton = () =>
  html`<ul class="ghosts" aria-busy="true" aria-label="Loading">${Array(7).fill(html`<li><i></i><span><b></b><b></b></span></li>`)}</ul>`;
