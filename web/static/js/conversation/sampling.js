// While a large channel moves faster than anyone can read, its audience receives only a sample of the entries (a live subscription). As soon
// as it slows down, or the user scrolls up or opens a thread, the room reloads what it shows.

const largeAbove = 10_000; // member limit
const measureEvery = 3000; // ms
const startRate = 40; // entries per second
const stopRate = 20;
const reloadEvery = 60_000; // ms; the longest that a skipped deletion or change of settings goes unnoticed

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
  const timers = [setInterval(measure, measureEvery), setInterval(() => sample(false), reloadEvery)];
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
