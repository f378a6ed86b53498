// Forwarding a message, saving it for oneself, and the line that says where a copy comes from.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { composeText } from "../../sdk/compose/outgoing.js";
import { structureOf } from "../../sdk/index.js";
import { knownAs } from "../../sdk/search/people.js";
import { fold } from "../../sdk/searchtext.js";
import { filesOf } from "../attachments/describe.js";
import { audienceIn } from "../composer/audience.js";
import { AudienceNotes } from "../composer/audience-notes.js";
import { catalog, isolated, rich, t } from "../i18n/translate.js";
import { exactTime, listOf } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { RoomAvatar } from "../list/conversation-row.js";
import { usePeople } from "../people/user-search.js";
import { rank, ranked } from "../search/ranking.js";
import { addressOf, openHere } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";
import { textOf, typeOf } from "./entries.js";
import { inOneLine } from "./markdown.js";
import { useCurrent } from "./use-current.js";

/** @typedef {import("../state/model.js").Model} Model */
/** @typedef {import("../state/room.js").Room} Room */
/** @typedef {{model: Model, room: Room, log?: Room["log"], item: any, onClose: () => void}} Props item is a message of room */

const chosenMax = 5;
const offeredMax = 50; // rows; typing finds the others
const toldFor = 5000; // ms

/** Says who wrote a forwarded message, and links to it if the service has said where it is. room is what all messages share. */
export function Origin({ item, room }) {
  const from = structureOf(item).forward;
  const line = (content) => html`<p class="from" dir=${catalog.dir}><${Icon} name="forward" s /><span>${content}</span></p>`;
  // Only the server knows the text and the author of a message that is still being forwarded.
  if (!from) return line(item.error?.code === "invalid" ? t("forward.originalGone") : t("forward.pending"));
  const { sender, time, conv, seq } = from;
  const name = html`<button data-user=${sender} aria-haspopup="dialog" title=${exactTime(time)}><bdi translate="no">${room.fullName(sender)}</bdi></button>`;
  if (!conv) return line(rich("forward.from", { name }));
  const known = room.model.rooms.get(conv);
  const title = known?.listed && !known.direct ? room.model.title(known) : from.title;
  const link = (content) => html`<a href=${addressOf(conv, seq)} onClick=${openHere}>${content}</a>`;
  if (!title) return line(rich("forward.fromWithLink", { name, link }));
  return line(rich("forward.fromChat", { name, chat: link(html`<bdi translate="no">${title}</bdi>`) }));
}

/** Says for a few seconds what was done. @param {{text: string, to?: Room, onClose: () => void}} props */
function Told({ text, to, onClose }) {
  const [shown, show] = useState(false); // a status is read out only when its text comes after it
  useEffect(() => {
    show(true);
    const timer = setTimeout(onClose, toldFor);
    return () => clearTimeout(timer);
  }, [text]);
  return html`<p class="told" role="status"><span>${shown && text}</span>
    ${to && html`<a href=${addressOf(to.id)} onClick=${openHere}>${t("forward.openChat")}</a>`}</p>`;
}

/** Copies a message into the user's saved messages as soon as it is drawn. @param {Props} props */
export function Save({ model, room, item, onClose }) {
  const saved = model.room(model.directID(model.me));
  const save = async () => (saved.private ? sendCopy(model, room, item, saved) : saved.send({ text: "", forward: { conv: room.id, seq: item.seq } }));
  const [failed, setFailed] = useState(false);
  useEffect(() => void save().catch(setFailed), []);
  if (failed) return html`<${Told} text=${t("forward.saveFailed")} onClose=${onClose} />`;
  return html`<${Told} text=${t("forward.saved")} to=${saved} onClose=${onClose} />`;
}

/** Where a message may go that fits a query: saved messages, the list, then other people. @param {Model} model @param {string} query */
function destinations(model, query) {
  const words = fold(query).split(/\s+/).filter(Boolean);
  const fits = (room) => words.every((word) => fold(`${model.title(room)} ${room.direct ? model.people.handle(room.other) : ""}`).includes(word));
  const direct = (user) => model.room(model.directID(user));
  const people = words.length ? knownAs(model.people, query, [model.me]).filter((user) => !model.people.unknown(user)) : [];
  const all = new Set([direct(model.me), ...model.list(), ...people.map(direct)]);
  const found = [...all].filter((room) => room.mayPost && !room.row.blocked && fits(room));
  const rankOf = (room) => rank(query, { names: [model.title(room)], person: room.direct, unfamiliar: !room.listed });
  return words.length ? ranked(found, rankOf, offeredMax) : found.slice(0, offeredMax);
}

/** The service can copy neither out of a private conversation nor into one, so the device sends the same again, as the user's own. */
function sendCopy(model, room, item, to) {
  const files = model.files ? filesOf(item).filter(({ file }) => file) : [];
  const text = [textOf(item), ...filesOf(item).map(({ url }) => url)].filter(Boolean).join("\n");
  const message = { text, content_type: typeOf(item) };
  return files.length ? model.files.sendCopies(room.id, files, to, message) : to.send(message);
}

/** Asks where a message is to go. A word of the user's own goes before it, as a message of its own. @param {Props} props */
export function Forward({ model, room, log = room.log, item: opened, onClose }) {
  const { item, obstacle } = useCurrent(model, room, log, opened);
  const { people } = model;
  useChanges(people);
  const [query, setQuery] = useState("");
  const [here, offer] = useState(() => destinations(model, "")); // not redone when the list changes: rows must not move under the pointer
  const found = usePeople(model, query).users.map((user) => model.room(model.directID(user))).filter(({ row }) => !row.blocked);
  const offered = [...new Set([...here, ...found.slice(0, Math.max(0, offeredMax - here.length))])];
  const [chosen, setChosen] = useState(/** @type {Room[]} */ ([]));
  const [word, setWord] = useState("");
  const sent = useRef(false);
  const [done] = useState(() => ({ comments: new Set(), copies: new Set() })); // the conversations that a retry must skip
  const [closed, setClosed] = useState(false);
  const names = listOf(chosen.map((to) => isolated(model.title(to))));
  const destination = chosen.length === 1 && chosen[0] !== room && chosen[0];
  if (closed) return html`<${Told} text=${t("forward.done", { names })} to=${destination} onClose=${onClose} />`;

  const toggle = (to) => setChosen(chosen.includes(to) ? chosen.filter((other) => other !== to) : [...chosen, to].slice(0, chosenMax));
  const find = ({ target: { value } }) => {
    setQuery(value);
    offer([...new Set([...(value ? [] : chosen), ...destinations(model, value)])]); // a person who was found stays within reach
  };
  const onKeyDown = (event) => {
    if (event.key !== "Enter" || !query) return;
    event.preventDefault(); // it picks what was found, and sends nothing yet
    if (offered[0] && !chosen.includes(offered[0])) toggle(offered[0]);
    find({ target: { value: "" } });
  };
  const exposed = room.private && chosen.some((to) => !to.private);
  const copied = room.private || chosen.some((to) => to.private);
  const run = async () => {
    const text = word.trim();
    for (const to of chosen.filter((other) => !done.copies.has(other))) {
      if (text && !done.comments.has(to)) to.send(composeText(text, audienceIn(model, to)));
      if (text) done.comments.add(to);
      if (room.private || to.private) await sendCopy(model, room, item, to);
      else to.send({ text: "", forward: { conv: room.id, seq: item.seq } });
      done.copies.add(to);
    }
    sent.current = true;
  };
  const full = chosen.length === chosenMax;
  const row = (to) => html`<li key=${to.id}><label class="rowb"><${RoomAvatar} model=${model} room=${to} size="s" />
    <span class="grow cut" dir="auto" translate="no">${model.title(to)}</span>
    ${to.direct && !to.saved && people.tag(to.other)}
    ${to.private && html`<${Icon} name="lock" s label=${t("common.encrypted")} />`}
    <input type="checkbox" checked=${chosen.includes(to)} disabled=${full && !chosen.includes(to)} onChange=${() => toggle(to)} /></label></li>`;
  const button = exposed ? t("forward.sendAnyway") : chosen.length > 1 ? t("forward.sendToMany", { count: chosen.length }) : t("common.send");
  const limit = t("forward.limit", { count: chosenMax });
  return html`<${FormDialog} title=${t("forward.title")} button=${button} obstacle=${obstacle}
    danger=${exposed} disabled=${!chosen.length} run=${run} onClose=${() => (sent.current ? setClosed(true) : onClose())}>
    <p class="quote"><b translate="no">${people.name(structureOf(item).forward?.sender ?? item.sender)}</b>
      <span class="cut" dir="auto">${inOneLine(item)}</span></p>
    <label class="seek"><${Icon} name="search" s /><input type="search" placeholder=${t("forward.search")} aria-label=${t("forward.search")}
      dir=${query ? "auto" : null} value=${query} onInput=${find} onKeyDown=${onKeyDown} autocomplete="off" autofocus /></label>
    <ul class=${exposed ? "picks scroll short" : "picks scroll"}>${offered.map(row)}${
      !offered.length && html`<li class="soft">${t("common.noResults")}</li>`}</ul>
    <p class="hint soft" role="status">${chosen.length > 0 && html`<span>${t("forward.recipients", { names })}</span>`}
      ${full && html`<br />`}${(full || !chosen.length) && html`<span>${limit}</span>`}</p>
    <${Field} id="word" label=${t("forward.comment")} value=${word} onInput=${(event) => setWord(event.target.value)} autocomplete="off" dir="auto"
      maxlength="4000" hint=${copied ? t("forward.sentAsCopy") : t("forward.showsSender")} />
    <${AudienceNotes} model=${model} rooms=${chosen} text=${word} />
    ${exposed && html`<p class="note bad" role="alert"><${Icon} name="alert" />${t("forward.leavesEncryption")}</p>`}<//>`;
}
