// Suggests search operators and their values.
import { html } from "../ui/view.js";
import { accountMay } from "../../sdk/state/grants.js";
import { printable } from "../../sdk/names.js";
import { day, fromUser, inTitle, lastOperator } from "../../sdk/search/operators.js";
import { fold } from "../../sdk/searchtext.js";
import { useChannels } from "../channels/directory.js";
import { t } from "../i18n/translate.js";

const suggestionsMax = 6;
const directoryPage = 30;

// Each suggestion is the text to insert and its description.
const mine = ["from:me ", t("search.fromMe")];
const contents = [["has:link ", t("search.hasLink")], ["has:file ", t("search.hasFile")]];
const operators = [["in:", t("search.inConversation")], ["from:", t("search.fromPerson")], mine, ...contents, ["-", t("search.withoutWord")]];

// It asks the server nothing, because a search in an encrypted chat must stay on the device.
function valuesOf(model, { name, value }, encrypted, channels) {
  const { people, me } = model;
  const fits = (text) => fold(text).includes(fold(value));
  const begun = (suggestion) => suggestion[0].startsWith(`${name}:${value.toLowerCase()}`);
  if (name === "has") return contents.filter(begun);
  if (name === "from") {
    const users = people.known().filter((user) => user !== me && !people.reportedUnknown(user) && fits(`${people.label(user)} ${user}`));
    return [mine].filter(begun).concat(users.map((user) => [`${fromUser(user)} `, people.label(user)]));
  }
  if (name !== "in") return [[`${name}:${day(7)} `, t("search.date")]].filter(begun);
  const unjoined = channels.filter(({ joined, title }) => !joined && title && fits(title));
  return model
    .listWithArchived()
    .filter((room) => !room.private === !encrypted && fits(`${model.title(room)} ${room.direct ? room.other : ""}`))
    .map((room) => (room.direct ? [`in:@${room.other} `, model.title(room)] : [`${inTitle(model.title(room))} `, ""]))
    .concat(unjoined.map(({ title }) => [`${inTitle(printable(title))} `, t("details.publicChannel")]));
}

function List({ kind, items, start, onChange }) {
  const pick = (event, text) => {
    event.currentTarget.closest(".main-page, .list").querySelector(".seek input").focus();
    onChange(start + text);
  };
  const item = ([text, label]) => html`<li><button onClick=${(event) => pick(event, text)}>
    <b class="cut" dir="ltr" translate="no">${text}</b><span class="soft" dir="auto">${label}</span></button></li>`;
  return items.length > 0 && html`<ul class="operators ${kind}" role="list" aria-label=${t("search.filters")}>${items.map(item)}</ul>`;
}

/** Completes the operator at the end of a query. With `withDirectory`, it asks the server for public channels. */
export function OperatorValues({ model, query, encrypted, onChange, withDirectory = false }) {
  const last = lastOperator(query);
  const asked = withDirectory && last && last.name === "in" && !last.sign && accountMay(model.client).browse ? last.value : null;
  const { channels } = useChannels(model, asked, directoryPage);
  if (!last) return null;
  const items = valuesOf(model, last, encrypted, asked === null ? [] : channels)
    .filter(([text]) => !query.endsWith(text.trim())).slice(0, suggestionsMax);
  return html`<${List} kind="values" items=${items} start=${last.before + last.sign} onChange=${onChange} />`;
}

/** Lists the operators that can be added to a query, or those that its last word begins. */
export function OperatorHints({ query, onChange }) {
  if (lastOperator(query)) return null;
  const word = query.split(/\s/).at(-1);
  const begun = operators.filter(([text]) => text.startsWith(word.toLowerCase()));
  const start = begun.length ? query.slice(0, query.length - word.length) : `${query} `;
  return html`<${List} kind="hints" items=${begun.length ? begun : operators} start=${start} onChange=${onChange} />`;
}
