// While a large channel moves faster than anyone can read, its audience receives only a sample of the entries (a live subscription). As soon
// as it slows down, or the user scrolls up or opens a thread, the room reloads what it shows. The sample lacks most votes, so open polls are read again.
import { pollOf } from "../../sdk/controls.js";
import { readPage } from "../../sdk/state/history.js";
import { isMessage } from "../../sdk/state/entries.js";

const largeAbove = 10_000; // member limit
const measureEvery = 3000; // ms
const startRate = 40; // entries per second
const stopRate = 20;
const reloadEvery = 60_000; // ms; the longest that a skipped deletion or change of settings goes unnoticed
const recountEvery = 2000; // ms
const messagesInView = 30;
const pollsMax = 3; // that are recounted, beginning with the newest

/** @param {import("../../sdk/state/entries.js").Noted} entry */
const isOpenPoll = (entry) => pollOf(entry, entry.note)?.closed === false;

/** Returns a function that stops it. @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room */
export function sampleWhenBusy({ client, me }, room) {
  const { log } = room;
  const own = []; // acknowledged messages that the log has not reached
  const allowed = () => (room.info?.members_max ?? 0) > largeAbove && !log.reading && !room.completeViews && room.history?.state !== "broken";
  const sample = (on) => room.sample(on).catch(() => {}); // the next update of the list opens the room again
  let before = { high: Infinity, time: 0 };
  const measure = () => {
    const now = { high: log.high, time: performance.now() };
    const rate = (1000 * (now.high - before.high)) / (now.time - before.time);
    before = { ...now, high: now.high || Infinity };
    sample(allowed() && rate > (room.sampling ? stopRate : startRate));
  };
  let recounting = false;
  const recount = async () => {
    if (!room.sampling || recounting || document.hidden) return;
    recounting = true;
    const polls = log.entries.filter(isMessage).slice(-messagesInView).filter(isOpenPoll).slice(-pollsMax);
    // Any replica may answer, so that the audience does not load the leader.
    const read = (seq) => readPage(client, room.id, { after: seq - 1, limit: 1, level: "stale", min_seq: log.high });
    await Promise.allSettled(polls.map(({ seq }) => log.reread(seq, () => read(seq))));
    recounting = false;
  };
  const timers = [setInterval(measure, measureEvery), setInterval(recount, recountEvery), setInterval(() => sample(false), reloadEvery)];
  const stops = [
    client.on("outbox", ({ conv, ack, only, ...message }) => {
      if (room.sampling && conv === room.id && ack && !only) own.push({ ...message, ...ack, type: "message", sender: me });
    }),
    room.listen(() => {
      while (own[0]?.seq <= log.high) log.insert(own.shift());
      if (room.sampling && !allowed()) queueMicrotask(() => sample(false));
    }),
  ];
  return () => {
    timers.forEach(clearInterval);
    stops.forEach((stop) => stop());
  };
}
