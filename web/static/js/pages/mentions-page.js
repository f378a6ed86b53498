// The inbox: the unread mentions and replies in followed threads by conversation, then the unread reactions, then the read mentions.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { addressedOf, addressedTotalOf } from "../../sdk/notify.js";
import { t } from "../i18n/translate.js";
import { InboxGroup } from "../inbox/group.js";
import { markAllItems } from "../inbox/items.js";
import { UnreadReactions } from "../inbox/reactions.js";
import { InboxStore, otherChangesEvery } from "../inbox/store.js";
import { useChanges } from "../lib/observable.js";
import { keyOfHit, SearchResults } from "../search/results.js";
import { useFound } from "../search/use-found.js";
import { caveatOf } from "../search/use-search.js";
import { addressOf } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";
import { memoryOf } from "./memory.js";
import { EmptyPage, Page, Problem } from "./page.js";
import { useStableOrder } from "./use-stable-order.js";

/** @import { FeedRow } from "../../sdk/index.js" */
/** @import { Model } from "../state/model.js" */
/** @import { PageProps } from "./page.js" */

const groupsMore = 10; // conversations whose items are loaded at a time

/** Keeps the items of the given conversations current. @param {Model} model @param {FeedRow[]} rows @param {boolean} paused @returns {InboxStore} */
function useStore(model, rows, paused) {
  const store = (memoryOf(model).inbox ??= new InboxStore(model));
  useChanges(store);
  useEffect(() => void (paused || store.follow(rows)));
  useEffect(() => {
    const timer = setInterval(() => store.changed(), otherChangesEvery);
    return () => clearInterval(timer);
  }, [store]);
  return store;
}

/** When a pressed button has disappeared with its items, focuses the one that has taken its place. Returns the function that is told of a press. */
function useFocusSuccessor() {
  const observer = useRef();
  useEffect(() => () => observer.current?.disconnect(), []);
  return (/** @type {any} */ button) => {
    const page = button.closest(".main-page");
    const buttons = () => [...page.querySelectorAll(".mark-item")];
    const index = buttons().filter((other) => other.compareDocumentPosition(button) & Node.DOCUMENT_POSITION_FOLLOWING).length;
    observer.current?.disconnect();
    observer.current = new MutationObserver(() => {
      if (button.isConnected) return;
      observer.current.disconnect();
      (buttons()[index] ?? buttons().at(-1) ?? page.querySelector("h2")).focus();
    });
    observer.current.observe(page, { childList: true, subtree: true });
  };
}

/** Asks before it empties the inbox. What arrives meanwhile stays unread. @param {{model: Model, rows: FeedRow[], onClose: () => void}} props */
function MarkAll({ model, rows, onClose }) {
  const run = async () => {
    const failures = [];
    for (const row of rows) {
      await markAllItems(model.client, row).catch((error) => failures.push(error));
      if (failures.length && !model.client.current) break; // each request would wait for its own timeout
    }
    if (failures.length) throw failures[0];
  };
  const total = addressedTotalOf(rows);
  return html`<${FormDialog} title=${t("inbox.markAllTitle")} button=${t("unread.markAll")} run=${run} onClose=${onClose}>
    ${total > 0 && html`<p class="soft">${t("inbox.markAllWarning", { number: total })}</p>`}<//>`;
}

/** The mentions that the user has read. @param {Pick<PageProps, "model" | "open" | "selected"> & {store: InboxStore, total: number, omit?: string}} props */
function Earlier({ model, store, total, omit, open, selected }) {
  // A mention that the user reads at once never changes the total.
  const news = [total, model.open?.row.read].join();
  const [found, more, retry] = useFound(model, (before) => model.client.mentions({ before }), "mentions", { news, remember: "mentions" });
  const entries = found?.hits.filter((hit) => store.isRead(hit) && keyOfHit(hit) !== omit) ?? [];
  const onPick = (/** @type {{conv: string, seq: number}} */ hit) => open(addressOf(hit.conv, hit.seq), keyOfHit(hit));
  return html`<${Problem} text=${found && caveatOf(found)} onRetry=${retry} />
    ${(entries.length > 0 || (more && !total)) && html`<h3>${t("inbox.earlier")}</h3>
      ${model.list().some((room) => room.private) && html`<p class="soft scope-note">${t("pages.encryptedMentions")}</p>`}
      <${SearchResults} where ...${{ model, entries, selected, onPick }} onMore=${more} />`}`;
}

/** @param {PageProps} props */
export function MentionsPage({ model, place, go, open, selected }) {
  const memory = memoryOf(model);
  const [extent, setExtent] = useState((place.returned && memory.inboxExtent) || groupsMore);
  memory.inboxExtent = extent;
  const [marking, setMarking] = useState(/** @type {FeedRow[] | null} */ (null));
  const waiting = model.list().filter(({ row }) => addressedOf(row));
  const total = addressedTotalOf(waiting.map(({ row }) => row));

  // The conversation of an item that was opened while it was unread stays, so that nothing moves under the user.
  const picked = useRef();
  const pick = (/** @type {string} */ address, /** @type {string} */ item) => {
    picked.current = item;
    open(address, item);
  };
  const held = selected && selected === picked.current ? model.open : null;
  const rooms = useStableOrder(held ? [...waiting, held] : waiting, ({ id }) => id, { hold: true });
  const shown = rooms.slice(0, extent);
  // While all are marked, each conversation would make room for another one, whose items would be loaded only to disappear.
  const store = useStore(model, shown.map(({ row }) => row).filter(addressedOf), !!marking);
  const onMarked = useFocusSuccessor();

  const coversOthers = shown.some(({ row }) => row.mentions && row.unread > 1);
  const known = model.loaded || model.status.interrupted;
  const rows = model.list().map(({ row }) => row);
  const markable = rows.filter((row) => addressedOf(row) || row.reacted);
  const action = markable.length > 0 && html`<button class="btn s" onClick=${() => setMarking(markable)}>${t("unread.markAll")}</button>`;
  return html`<${Page} model=${model} place=${place} selected=${selected} title=${t("list.filterMentions")} action=${action}
    sub=${total > 0 ? t("conversation.newCount", { count: total }) : ""} onClose=${() => go("/")}>
    ${coversOthers && html`<p class="soft scope-note">${t("inbox.coversEarlier")}</p>`}
    ${shown.length > 0
      ? html`<ol class="inbox">${shown.map((room) =>
        html`<${InboxGroup} key=${room.id} ...${{ model, room, store, selected, onMarked }} open=${pick} />`)}</ol>`
      : html`<div class="inbox-empty"><${EmptyPage} icon="check" text=${known ? t("inbox.empty") : t("common.loading")} /></div>`}
    ${rooms.length > extent && html`<button class="btn bare" onClick=${() => setExtent(extent + groupsMore)}>${t("common.showMore")}</button>`}
    <${UnreadReactions} ...${{ model, open, selected, onMarked }} rows=${rows.filter(({ reacted }) => reacted)} />
    <${Earlier} ...${{ model, store, total, open, selected }} omit=${held ? selected : undefined} />
    ${marking && html`<${MarkAll} model=${model} rows=${marking} onClose=${() => setMarking(null)} />`}<//>`;
}
