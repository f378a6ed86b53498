import { html } from "../ui/view.js";
import { addressCommand, begunCommand as begunName, botCommands, possibleBots } from "../../sdk/compose/bot-commands.js";
import { audienceIn } from "../composer/audience.js";
import { t } from "../i18n/translate.js";
import { commands, isAvailable } from "./commands.js";
import { parseCommand } from "./parse.js";

/** Returns the name of a command that is being typed before the cursor, if any. @param {HTMLTextAreaElement} area */
export function begunCommand({ value, selectionEnd }) {
  const begun = begunName(value, selectionEnd);
  return begun && { ...begun, command: true };
}

/** Returns whether a mention after this text names a command's target, who need not be a member. @param {string} before */
export function expectsPerson(before) {
  const { name, rest } = parseCommand(before) ?? {};
  return name === "invite" || (!rest && (name === "dm" || name === commands.dm.alias));
}

/** @param {string} name @param {(string | undefined)[]} usage @param {unknown} about */
const viewOf = (name, usage, about) => html`<span><b dir="ltr" translate="no">/${name}</b>
  ${usage.map((word) => word && html`<span class="soft"> ${word}</span>`)}</span>
  <small class="soft">${about}</small>`;

/**
 * Offers the commands that the user can run here: first those of the conversation's bots.
 * @param {string} query @param {import("./commands.js").Place} place @returns {import("../composer/autocomplete.js").Offer[]}
 */
export function suggestCommands(query, place) {
  const { model, room } = place;
  const known = botCommands(possibleBots(room.id, audienceIn(model, room)), (user) => model.people.need(user));
  const ofBots = known.filter(({ name }) => name.startsWith(query)).map(({ bot, name, usage, about, text }) => {
    const description = [model.people.name(bot), about].filter(Boolean).map((part) => html`<bdi>${part}</bdi> · `);
    const typed = name === query && !!addressCommand(`/${name}`, known); // unless several bots have it
    return { key: text, text, typed, view: () => viewOf(name, [usage], [description, t("commands.sentToAll")]) };
  });
  const builtIn = Object.entries(commands).flatMap(([key, command]) => {
    const name = [key, command.alias].find((one) => one?.startsWith(query));
    if (!name || !isAvailable(command, place)) return [];
    return { key, text: `/${name} `, typed: name === query, view: () => viewOf(name, command.usage ?? [], command.about) };
  });
  return [...builtIn.filter(({ typed }) => typed), ...ofBots, ...builtIn.filter(({ typed }) => !typed)];
}
