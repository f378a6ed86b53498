// Background work for the open conversation. The first render does not need it, so it is not part of the first page load.
import { html, useEffect, useRef } from "../ui/view.js";
import { followAuthors } from "../../sdk/state/profile-refresh.js";
import { addressOf } from "../shell/links.js";
import { LiveAnnouncer } from "./announcer.js";
import { sampleWhenBusy } from "./sampling.js";
import { showUnreadMark } from "./unread-mark.js";
import { useReading } from "./use-reading.js";

/**
 * @typedef {object} Props
 * @property {import("../state/model.js").Model} model
 * @property {import("../state/room.js").Room} room
 * @property {{seq?: number, panel?: string}} place
 * @property {{current: any}} at
 * @property {(address: string) => void} go
 * @property {boolean} opened whether the messages are rendered
 */

/**
 * The cache may end at the message where the reader begins. The list then follows the newest messages, so it returns to that one when the
 * server has added the rest, unless the reader has gone elsewhere.
 * @param {Props} props
 */
function useStartAgain({ room, place: { seq: linked }, at }) {
  const settled = useRef(false);
  settled.current ||= room.status !== "loading";
  useEffect(() => {
    const { log, reads, start } = room;
    if (!settled.current || log.reading || at.current?.chosen.current) return;
    if (linked && log.target?.seq === linked) at.current?.go(linked);
    else if (!linked && start && start.seq > Number(reads.position)) at.current?.go(start.seq, true, false);
  }, [settled.current]);
}

/** Goes to the message from which the user has marked the conversation as unread. @param {Props} props */
function useUnreadMark({ model, room, place, at, go, opened }) {
  useEffect(() => {
    if (!opened || !room.reads.wasFlagged || place.seq) return;
    const show = { message: (seq) => at.current?.go(seq, true), thread: (seq) => go(addressOf(room.id, "thread", seq)) };
    showUnreadMark(model, room, show).catch(() => {}); // the conversation stays where it is
  }, [opened, room.reads.wasFlagged]);
}

/** @param {Props} props */
export function Activity(props) {
  const { model, room, place, at, go } = props;
  const broken = room.history?.state === "broken";
  useStartAgain(props);
  useUnreadMark(props);
  useReading(room, at);
  useEffect(() => followAuthors(model.people, room), [room]);
  useEffect(() => sampleWhenBusy(model, room), [room]);
  useEffect(() => void (broken && place.panel !== "history" && go(addressOf(room.id, "history"))), [broken]);
  return html`<${LiveAnnouncer} model=${model} room=${room} log=${room.log} wanted=${(message) => !message.only} />`;
}
