// Background work for the open conversation. None of it is visible, so it is not part of the first page load.
import { html, useEffect, useState } from "../ui/view.js";
import { isImported, structureOf } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";
import { isMessage } from "../messages/entries.js";
import { inOneLine } from "../messages/markdown.js";
import { trackReading } from "./read-tracking.js";
import { sampleWhenBusy } from "./sampling.js";

const sayEvery = 2000; // ms
const doubtedMax = 20; // senders
const doubtEvery = 30_000; // ms
const smallMax = 100; // members; in a larger conversation each message would bring too many requests

// Returns the message that is complete with this entry, if any. A streamed message is announced once, with its final text.
// `growing` holds the sequence numbers of the unfinished messages.
function completedBy(entry, room, growing) {
  if (isImported(entry)) return undefined;
  if (structureOf(entry).more) return void growing.add(isMessage(entry) ? entry.seq : entry.target);
  if (isMessage(entry)) return entry;
  const message = entry.type === "edit" && growing.delete(entry.target) && room.log.find(entry.target);
  return message && { ...message, note: { ...message.note, text: entry.text } };
}

// Announces new messages to screen readers, with a pause between announcements.
function LiveAnnouncer({ model, room }) {
  const [said, say] = useState(null);
  useEffect(() => {
    let timer = 0;
    let waiting = [];
    const growing = new Set();
    let turn = 0;
    let announced = 0; // the message whose text is in the page
    const tell = () => {
      timer = 0;
      const [first] = waiting;
      if (!first) return;
      const text = waiting.length > 1
        ? t("conversation.announceCount", { count: waiting.length })
        : t("list.preview", { name: model.people.name(first.sender), text: inOneLine(first) });
      say(html`<span key=${turn++}>${text}</span>`); // only a new node is read out when the text is the same
      announced = first.seq;
      waiting = [];
      timer = setTimeout(tell, sayEvery);
    };
    const take = (entries) => {
      const complete = entries.map((entry) => completedBy(entry, room, growing)).filter(Boolean);
      waiting.push(...complete.filter((message) => message.sender !== model.me && !message.only));
      const deleted = entries.filter(({ type }) => type === "redact").map(({ target }) => target);
      waiting = waiting.filter(({ seq }) => !deleted.includes(seq));
      if (deleted.includes(announced)) say(null);
      if (!timer) tell();
    };
    room.live.add(take);
    return () => {
      clearTimeout(timer);
      room.live.delete(take);
    };
  }, [room]);
  return html`<p class="sr" aria-live="polite">${said}</p>`;
}

// Reloads the senders' profiles: on opening, when the window regains focus, with each message, and periodically.
function refreshProfiles({ people, me }, room) {
  const doubt = (entries) => entries.slice(-doubtedMax).forEach(({ sender }) => people.doubt(sender));
  const look = () => {
    doubt(room.log.entries);
    people.doubt(me);
    if (room.direct) people.doubt(room.other);
  };
  const take = (entries) => room.size <= smallMax && doubt(entries);
  const timer = setInterval(() => room.size <= smallMax && look(), doubtEvery);
  look();
  addEventListener("focus", look);
  room.live.add(take);
  return () => {
    clearInterval(timer);
    removeEventListener("focus", look);
    room.live.delete(take);
  };
}

/** @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, at: {current: any}}} props */
export function Activity({ model, room, at }) {
  useEffect(() => trackReading(room, at), [room]);
  useEffect(() => refreshProfiles(model, room), [room]);
  useEffect(() => sampleWhenBusy(model, room), [room]);
  return html`<${LiveAnnouncer} model=${model} room=${room} />`;
}
