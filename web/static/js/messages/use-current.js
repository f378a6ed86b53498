import { useEffect, useMemo, useRef, useState } from "../ui/view.js";
import { isErased } from "../../sdk/state/entries.js";
import { readPage } from "../../sdk/state/history.js";
import { newestOf } from "../../sdk/state/paced.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";

/**
 * Follows the message that a dialog is about. Returns it with its latest edit, and the dialog's `obstacle` once it is deleted.
 * The log of a conversation that is not open may be outdated, so the message is then read from the server.
 * @param {import("../state/model.js").Model} model @param {import("../state/room.js").Room} room
 * @param {import("../../sdk/state/log.js").MessageLog} log @param {any} opened the message when the dialog was opened
 * @returns {{item: any, obstacle: string | false}}
 */
export function useCurrent(model, room, log, opened) {
  useChanges(log, room.rowChanges);
  const [fetched, setFetched] = useState(null);
  const read = () => readPage(model.client, room.id, { view: "messages", after: opened.seq - 1, limit: 1 });
  const load = useMemo(() => newestOf(read, ({ entries }) => setFetched(entries.find(({ seq }) => seq === opened.seq))), []);
  useEffect(() => void (room.opened || load().catch(() => {})), [room.row.head]); // after a failure, the known version stays
  const latest = useRef(opened);
  latest.current = (room.opened ? log.find(opened.seq) : fetched) ?? latest.current;
  return { item: latest.current, obstacle: isErased(latest.current) && t("error.messageDeleted") };
}
