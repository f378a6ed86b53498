// The messages of one conversation. At most `keep` of them are in the page, whatever the length of
// the conversation; the place where the reader looks never moves unless the reader moves it.
import { indexOf } from "../../sdk/state/log.js";
import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { lazy } from "../ui/lazy.js";

const TimelineKeys = lazy(() => import("./timeline-keys.js"), "TimelineKeys", "idle");

const page = 48; // messages that are added at once: a frame has time for no more
const above = 40; // messages above the place where it begins
const keep = 240; // messages in the page
const surplusMax = 8; // messages beyond two pages that stay while the user follows the newest ones
const near = 1200; // pixels before an edge at which the next page is added
const bottomSlack = 48; // this near to the newest counts as being there
const litFor = 1800; // ms
const retriesMax = 60; // frames in which a scroll position is set again

// Entries from one number to another; `to` is null up to the newest.
const around = (entries, index) => {
  const to = Math.min(entries.length, index + page);
  return {
    from: entries[Math.max(0, index - above)]?.seq ?? 0,
    to: to === entries.length ? null : entries[to - 1].seq,
  };
};

/**
 * Scrolls, and tells whether the browser did. WebKit drops a position while it is scrolling by itself.
 * @param {HTMLElement} scroller
 * @param {number} by pixels
 */
function scrolled(scroller, by) {
  const wanted = Math.max(0, Math.min(scroller.scrollTop + by, scroller.scrollHeight - scroller.clientHeight));
  if (Math.abs(by) < 0.5) return true; // even setting the same position ends a flick
  const set = () => {
    scroller.scrollTop = wanted;
    return Math.abs(scroller.scrollTop - wanted) < 2;
  };
  if (set()) return true;
  scroller.style.overflowY = "hidden"; // stops the momentum
  set();
  scroller.style.overflowY = "";
  return set();
}

// log has the entries, pending those that have no number yet. arrange makes items of them, and
// render elements of an item and its neighbours. start is where to begin: {seq, y}, without y at a
// quarter of the height, or null for the newest. home is the number that the key Home goes to.
// at.current gets the ways to move: go(seq) and newest(). elsewhere may show a message that is not in this log,
// and resolves to true then; go(seq, true) wants only the place, and does not ask it.
export function Timeline({ log, pending, arrange, render, version, label, start, home, at, onMoved, elsewhere }) {
  const scroller = useRef();
  const column = useRef();
  const held = useRef(null); // the first message in view, and its distance to the upper edge
  const target = useRef(start);
  const pinned = useRef(start === null); // follows the newest
  const chosen = useRef(false); // the reader has asked for the newest since the last jump
  const dropped = useRef(0); // how often in a row the browser has ignored place(); meanwhile the view is not the reader's choice
  const [span, setSpan] = useState(() =>
    around(log.entries, start === null ? log.entries.length : indexOf(log.entries, start.seq)),
  );

  const rows = () => column.current.querySelectorAll(":scope > [data-key]");
  const top = (element) => element.getBoundingClientRect().top - scroller.current.getBoundingClientRect().top;
  const below = () => scroller.current.scrollHeight - scroller.current.scrollTop - scroller.current.clientHeight;
  const hold = () => {
    if (dropped.current) return;
    const all = rows();
    let low = 0;
    let high = all.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (top(all[middle]) + all[middle].offsetHeight > 0) high = middle;
      else low = middle + 1;
    }
    // The very first one shows a name and a day, and loses them when older ones come.
    if (low === 0 && all.length > 1) low = 1;
    held.current = all[low] ? { row: all[low], key: all[low].dataset.key, y: top(all[low]) } : null;
  };
  // Whether the reader has moved and the event that tells it is yet to come.
  const known = useRef(0); // scrollTop when the place was looked at last
  const slipped = () => {
    const s = scroller.current;
    if (dropped.current || Math.abs(s.scrollTop - known.current) < 1) return false;
    pinned.current &&= below() < bottomSlack;
    return true;
  };
  if (scroller.current && !target.current) {
    slipped();
    if (!pinned.current) hold(); // before the page changes
  }

  const entries = log.entries;
  let first = indexOf(entries, span.from);
  let last = span.to === null ? entries.length : indexOf(entries, span.to + 1);
  if (first >= last) [first, last] = [Math.max(0, entries.length - 2 * page), entries.length];
  const toNewest = last === entries.length && log.atNewest;
  pinned.current &&= log.atNewest;
  const list = arrange(entries.slice(first, last), toNewest ? pending : []);

  const place = () => {
    const s = scroller.current;
    if (!s) return; // another conversation is open
    if (target.current) arrive();
    if (target.current?.seq > log.high) scrolled(s, s.scrollHeight); // it is newer than the cached messages, and on its way
    const done = target.current || scrolled(s, pinned.current ? s.scrollHeight : drift());
    dropped.current = done ? 0 : (dropped.current + 1) % retriesMax;
    if (dropped.current) requestAnimationFrame(() => again.current());
    known.current = s.scrollTop;
  };
  // How far the held message is from where it was.
  const drift = () => {
    if (!held.current) return 0;
    const { row, key, y } = held.current;
    const now = row.isConnected ? row : column.current.querySelector(`:scope > [data-key="${CSS.escape(key)}"]`);
    return now ? top(now) - y : 0;
  };
  const arrive = () => {
    const { seq, y = scroller.current.clientHeight / 4, light } = target.current;
    const row = [...rows()].find((r) => Number(r.dataset.seq) >= seq);
    if (!row) return;
    target.current = null;
    held.current = { row, key: row.dataset.key, y };
    if (scrolled(scroller.current, drift())) hold();
    // Where nothing has moved, no scroll event says that the reader is at the newest message.
    pinned.current = toNewest && below() < bottomSlack;
    if (!light) return;
    row.classList.add("lit");
    row.focus({ preventScroll: true });
    setTimeout(() => row.classList.remove("lit"), litFor);
  };

  // Adds the next page before the reader comes to an edge, and takes the far end out.
  const fill = () => {
    if (dropped.current) return;
    const s = scroller.current;
    const rest = below();
    // Many came at once below a reader who looks further up.
    if (!pinned.current && span.to === null && last - first > keep && rest > 2 * near) {
      setSpan({ from: entries[first].seq, to: entries[first + keep - 1].seq });
      return;
    }
    if (s.scrollTop < near) {
      if (first > 0) {
        const from = Math.max(0, first - page);
        const cut = last - from > keep && rest > 2 * near;
        setSpan({ from: entries[from].seq, to: cut ? entries[from + keep - 1].seq : span.to });
        return;
      }
      log.loadOlder().catch(() => {}); // asked again when the reader moves or a connection is there
    }
    if (rest >= near) return;
    if (last < entries.length) {
      const to = Math.min(entries.length, last + page);
      const cut = to - first > keep && s.scrollTop > 2 * near;
      setSpan({ from: entries[cut ? to - keep : first].seq, to: to === entries.length ? null : entries[to - 1].seq });
    } else if (!log.atNewest) log.loadNewer().catch(() => {});
    else if (span.to !== null) setSpan({ ...span, to: null });
    else if (pinned.current && hasSurplus()) setSpan({ from: entries[last - 2 * page].seq, to: null });
  };
  // While the user follows the newest messages, old rows leave in small steps, unless `fill` would add them again at once.
  const hasSurplus = () => {
    if (last - first <= 2 * page + surplusMax) return false;
    const row = [...rows()].find(({ dataset }) => Number(dataset.seq) >= entries[last - 2 * page].seq);
    return list.length > keep || (row && top(row) < -2 * near);
  };
  const moved = () => {
    const s = scroller.current;
    if (!s) return; // a browser tells of the last step even after the end
    if (dropped.current) return;
    slipped(); // only the reader lets go of the newest message, not a log that has become lower
    known.current = s.scrollTop;
    if (target.current?.seq > log.high && below() >= bottomSlack) target.current = null; // the reader has stopped waiting for it
    pinned.current = toNewest && (pinned.current || below() < bottomSlack);
    if (!pinned.current) hold();
    const { row, y } = held.current ?? {};
    onMoved(pinned.current || !row ? null : { seq: Number(row.dataset.seq), y });
    fill();
  };

  const content = [log.version, span, pending, version];
  useLayoutEffect(() => {
    place();
    fill();
  }, content);
  const again = useRef();
  again.current = () => (scroller.current && !target.current && slipped() && !pinned.current ? hold() : place());
  useLayoutEffect(() => {
    // A font, an opened text or the window changes heights, too.
    const observer = new ResizeObserver(() => again.current());
    observer.observe(column.current);
    observer.observe(scroller.current);
    return () => observer.disconnect();
  }, []);

  at.current = {
    newest() {
      log.showNewest();
      chosen.current = true;
      target.current = null;
      if (!pinned.current) setSpan(around(log.entries, log.entries.length));
      pinned.current = true;
      place();
    },
    async go(seq, near, light = true) {
      if (!near && !log.find(seq) && (await elsewhere?.(seq))) return target.current && at.current.newest();
      chosen.current = false;
      await log.show(seq);
      if (chosen.current) return;
      pinned.current = false;
      target.current = { seq, light };
      setSpan(around(log.entries, indexOf(log.entries, seq)));
    },
    reachesNewest: () => toNewest,
    chosen,
    scroller,
  };

  // What did not change is handed back as the same element, and skipped: a page costs its own
  // messages only.
  const made = useRef(new Map());
  const kept = new Map();
  const items = list.map((item, i) => {
    const [before, after] = [list[i - 1], list[i + 1]];
    const was = made.current.get(item);
    const same = was && was.before === before && was.after === after && was.version === version;
    const now = same ? was : { before, after, version, element: render(item, before, after) };
    kept.set(item, now);
    return now.element;
  });
  made.current = kept;

  return html`<div class="log" ref=${scroller} onScroll=${moved} role="log" aria-live="off" aria-label=${label} tabindex="0">
    <ol class="col" ref=${column}>${items}</ol><${TimelineKeys} scroller=${scroller} at=${at} home=${home} content=${content} />
  </div>`;
}
