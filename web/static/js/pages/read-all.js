import { html, useState } from "../ui/view.js";
import { hasUnread, markConversationsRead } from "../../sdk/state/mark-read.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { memoryOf } from "./memory.js";

/** @import { FeedRow } from "../../sdk/index.js" */

/** @type {[label: string, numberIn: (row: FeedRow) => number | boolean | undefined][]} */
const kinds = [
  [t("list.label"), () => 1],
  [t("unread.messages"), (row) => row.unread],
  [t("list.filterMentions"), (row) => row.mentions],
  [t("unread.threads"), (row) => row.threads],
  [t("list.markedUnread"), (row) => row.marked_unread],
];

/**
 * Says what is unread, and asks before it marks that as read, which cannot be undone. What arrives meanwhile stays unread.
 * @param {{model: import("../state/model.js").Model, onClose: () => void}} props
 */
export function ReadAll({ model, onClose }) {
  const [rows] = useState(() => model.list().map(({ row }) => row).filter(hasUnread));
  const setMarking = (/** @type {boolean} */ marking) => {
    memoryOf(model).markingAll = marking;
    model.changed();
  };
  const run = async () => {
    setMarking(true);
    const { error } = await markConversationsRead(model.client, rows);
    setMarking(false);
    if (error) throw error;
  };
  if (!rows.length) return html`<${InfoDialog} title=${t("list.noUnread")} onClose=${onClose} />`;
  const totals = kinds.map(([label, numberIn]) => ({ label, total: rows.reduce((sum, row) => sum + Number(numberIn(row) ?? 0), 0) }));
  return html`<${FormDialog} title=${t("unread.markAllTitle")} button=${t("unread.markAll")} run=${run} onClose=${onClose}>
    <dl class="totals">${totals.map(({ label, total }) => total > 0 && html`<dt>${label}</dt><dd class="num">${count(total)}</dd>`)}</dl>
    <p class="soft">${t("unread.markAllWarning")}</p><//>`;
}
