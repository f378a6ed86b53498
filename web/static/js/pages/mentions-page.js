// What mentions the user, in all conversations, below the unread answers in the threads that they follow.
import { html, useEffect, useState } from "../ui/view.js";
import { withNotes } from "../../sdk/state/entries.js";
import { t } from "../i18n/translate.js";
import { keyOfHit, SearchResults } from "../search/results.js";
import { useFound } from "../search/use-found.js";
import { caveatOf, says } from "../search/use-search.js";
import { addressOf } from "../shell/links.js";
import { EmptyPage, Page, Problem } from "./page.js";
import { useStableOrder } from "./use-stable-order.js";

const roomsMax = 20; // whose answers are read, the newest first; the others follow as these are read
const hitsMax = 20; // of one private conversation

/** The newest unread answer of each thread, the newest first. @param {import("../state/model.js").Model} model */
function useAnswers(model) {
  const [answers, setAnswers] = useState([]);
  const rooms = model.list().filter(({ row }) => row.answer).slice(0, roomsMax);
  useEffect(() => {
    let current = true;
    const read = async ({ id }) => withNotes(await model.client.history(id, { view: "answers" })).map((entry) => ({ ...entry, conv: id }));
    Promise.all(rooms.map((room) => read(room).catch(() => []))).then((all) => current && setAnswers(all.flat().sort((a, b) => b.time - a.time)));
    return () => (current = false);
  }, [rooms.map(({ id, row }) => `${id} ${row.answer} ${row.threads} ${row.read}`).join()]);
  return answers;
}

/** The service searches no private conversation, so the device looks into those with unread mentions. */
async function withPrivate(model, page) {
  const rooms = model.list().filter((room) => room.private && room.row.mentions).slice(0, roomsMax);
  const read = ({ id, row }) => {
    const limit = row.threads || row.here ? hitsMax : Math.min(row.mentions, hitsMax); // thread replies and @here are found, but not counted
    return model.client.mentions({ conv: id, limit }).then(({ hits }) => hits.filter(({ seq }) => seq > (row.read ?? 0)), () => null);
  };
  const own = await Promise.all(rooms.map(read));
  return { ...page, partial: page.partial || own.includes(null), hits: [...own.flatMap((hits) => hits ?? []), ...page.hits].sort((a, b) => b.time - a.time) };
}

/** @param {import("./page.js").PageProps} props */
export function MentionsPage({ model, place, go, open, selected }) {
  const rooms = model.list();
  // An answer in a thread may mention the user, too, and is not counted in `mentions`.
  const news = rooms.reduce((sum, { row }) => sum + (row.mentions ?? 0) + (row.answer ?? 0), 0);
  const read = (before) => model.client.mentions({ before }).then((page) => (before ? page : withPrivate(model, page)));
  const [found, more, retry] = useFound(model, read, "mentions", { news, remember: "mentions" });
  const answers = useStableOrder(useAnswers(model), keyOfHit, { hold: !!selected, keep: true });
  const hits = found?.hits.filter((hit) => !answers.some(({ conv, seq }) => conv === hit.conv && seq === hit.seq)) ?? [];
  const problem = found && caveatOf(found);
  const onPick = (hit) => open(hit.only ? addressOf(hit.conv, "thread", hit.seq) : addressOf(hit.conv, hit.seq), keyOfHit(hit));
  const list = (entries, onMore) => html`<${SearchResults} where ...${{ model, entries, selected, onPick, onMore }} />`;
  return html`<${Page} model=${model} place=${place} selected=${selected} title=${t("list.filterMentions")} onClose=${() => go("/")}>
    <${Problem} text=${problem} onRetry=${retry} />
    ${rooms.some((room) => room.private) && html`<p class="soft scope-note">${t("pages.encryptedMentions")}</p>`}
    ${answers.length > 0 && html`<h3>${t("conversation.newReplies")}</h3>${list(answers)}${hits.length > 0 && html`<h3>${t("list.filterMentions")}</h3>`}`}
    ${(hits.length > 0 || more) && list(hits, more)}
    ${!hits.length && !answers.length && !problem && !model.status.interrupted &&
      html`<${EmptyPage} icon="at" text=${found ? says(found, t("list.noMentions")) : t("common.loading")} />`}<//>`;
}
