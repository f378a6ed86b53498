// The slash commands. Each is a shortcut to something that the menus and dialogs can do too.
import { mayInvite, maySetTopic } from "../../sdk/access.js";
import { setStatus } from "../../sdk/availability.js";
import { findChannels } from "../../sdk/channels.js";
import { addressCommand, botCommands, possibleBots } from "../../sdk/compose/bot-commands.js";
import { composeText } from "../../sdk/compose/outgoing.js";
import { mutedForever } from "../../sdk/notify.js";
import { findPeople } from "../../sdk/people.js";
import { schedule } from "../../sdk/scheduled.js";
import { comparable } from "../../sdk/searchtext.js";
import { accountMay } from "../../sdk/state/grants.js";
import { profiles } from "../../sdk/state/profiles.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { getUserGroup } from "../../sdk/user-groups.js";
import { join, queryMax } from "../channels/directory.js";
import { indexOf } from "../channels/references.js";
import { audienceIn } from "../composer/audience.js";
import { offersPolls, PollDialog } from "../composer/poll-dialog.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { scheduledOf } from "../scheduled/store.js";
import { searchAddress } from "../search/scope.js";
import { addressOf } from "../shell/links.js";
import { lazy } from "../ui/lazy.js";
import { moveFiles } from "./move-files.js";
import { parseReminder } from "./reminder-time.js";

/**
 * @typedef {{model: import("../state/model.js").Model, room: import("../state/room.js").Room}} Place
 *
 * @typedef {object} Input
 * @property {string} rest the text after the command's name, as the user sees it
 * @property {string} source the same text, with its links to channels
 * @property {import("../../sdk/index.js").Draft} draft in which the command was typed
 * @property {string} id is the same for each attempt
 * @property {(path: string) => void} go
 * @property {(text: string) => void} post sends a message with the draft's files and quote
 * @property {(message: object) => void} onSend sends a message without the draft's files
 * @property {(dialog: Function, props?: object) => void} open
 * @property {(confirmation?: string) => void} done removes the command from the draft
 *
 * @typedef {object} Command
 * @property {string} about
 * @property {string[]} [usage] describes each argument; a command without it accepts none
 * @property {string} [alias]
 * @property {boolean} [offline] it works without a connection
 * @property {(place: Place) => unknown} [available]
 * @property {(call: Place & Input) => any} run
 */

const AddMembersDialog = lazy(() => import("../details/details-panel.js"), "AddMembersDialog");
const BrowseDialog = lazy(() => import("../channels/browse-dialog.js"), "BrowseDialog");
const CreateDialog = lazy(() => import("../list/create-dialog.js"), "CreateDialog");
const EditTopic = lazy(() => import("../details/details-panel.js"), "EditTopic");
const Leave = lazy(() => import("../details/details-panel.js"), "Leave");
const ShortcutsDialog = lazy(() => import("../shell/shortcuts-dialog.js"), "ShortcutsDialog");

const invitedMax = 100;
const profilesMax = 100; // per request

/** Returns the action of a command that only opens a dialog. @param {Function} dialog @returns {Command["run"]} */
const opens = (dialog) => ({ open, done }) => {
  done();
  open(dialog);
};

/** @param {string} word */
const bare = (word) => word.replace(/^[@＠]/, "");

/** Returns the user whose ID or email address was typed. It never guesses from a name. @param {Place} place @param {string} word */
async function findUser({ model }, word) {
  const name = bare(word);
  const { people } = await findPeople(model.session, name.slice(0, queryMax));
  const named = (/** @type {string} */ id) => people.find(({ user, address }) => user === id || address === id)?.user;
  return named(name) ?? named(name.toLowerCase());
}

/** @type {Command["run"]} */
async function remind({ model, rest, id, done }) {
  const store = scheduledOf(model);
  if (rest.toLowerCase() === "list") {
    store.open({ kind: "list" });
    return done();
  }
  const request = rest.replace(/^\S+/, (word) => ([model.me, "me"].includes(bare(word)) ? "me" : word));
  if (/^[@＠#＃]/.test(request)) throw new UserError(t("commands.remindOnlySelf"));
  const { note: text, due } = parseReminder(request, model.client.now());
  if (!text || !due) return store.open({ kind: "edit", item: { kind: "reminder", text, due_ms: due }, onSaved: () => done() });
  const saved = await schedule(model.client, { kind: "reminder", text, due_ms: due }, id);
  store.replace(id, saved);
  done(t("commands.reminderSet", { date: dateAndTime(saved.due_ms) }));
}

/** The dialog shows who is a guest or has no account, before anyone can read the conversation. @type {Command["run"]} */
async function invite({ model, room, rest, open, done }) {
  const users = new Set();
  for (const word of new Set(rest.split(/[\s,]+/).filter(bare))) {
    if (users.size > invitedMax) break;
    const user = await findUser({ model, room }, word);
    const group = !user && userGroupsOf(model.client).all.get(bare(word).toLowerCase());
    if (!user && !group && !/^[@＠][\w.:@|+=-]+$/.test(word)) throw new UserError(t("commands.notFound", { name: word }));
    for (const one of group ? (await getUserGroup(model.session, group.handle)).members : [user ?? bare(word)]) users.add(one);
  }
  if (users.size > invitedMax) throw new UserError(t("people.selectionLimit", { count: invitedMax }));
  const initial = [...users].filter((user) => !room.info?.members.some((member) => member.user === user));
  if (users.size && !initial.length) throw new UserError(t("error.alreadyMember"));
  open(AddMembersDialog, { initial, onDone: done });
}

/** @type {Command["run"]} */
async function setTopic({ model, room, rest, open, done }) {
  if (!rest || room.private) return open(EditTopic, { initial: rest || null, onDone: done }); // the dialog says that it is not encrypted
  await model.client.alter(room.id, { topic: rest.replace(/\s+/g, " ") });
  done();
}

/** @type {Command["run"]} */
async function directMessage(call) {
  const { model, draft, source, go, done } = call;
  if (!source) return opens(CreateDialog)(call);
  const [word] = source.split(/\s/, 1);
  const user = bare(word) === model.me ? model.me : await findUser(call, word);
  if (!user) throw new UserError(t("commands.notFound", { name: word }));
  const direct = model.room(model.directID(user));
  const text = source.slice(word.length).trim();
  const [{ guest }] = await profiles(model.session, [user]);
  done();
  const hasFiles = draft.files.length + draft.uploads.length > 0;
  if (hasFiles) moveFiles(model, draft, direct.draft);
  // A message waits in the composer if there is something to see first: the notice about a guest, the files of that draft, or unread
  // messages.
  const waits = guest || hasFiles || direct.row.blocked || (direct.row.unread > 0 && direct !== call.room);
  if (waits) direct.draft.replace([direct.draft.text, text].filter(Boolean).join("\n"), direct.draft.reply);
  else if (text) direct.send(composeText(text, audienceIn(model, direct)));
  go(addressOf(direct.id));
}

/** @type {Command["run"]} */
async function joinChannel(call) {
  const { model, rest, source, go, done } = call;
  if (!rest) return opens(BrowseDialog)(call);
  const name = comparable(rest).slice(0, queryMax);
  const picked = source !== rest && /\/c\/([^/]+)\)$/.exec(source)?.[1];
  const own = indexOf(model.list().map(({ row }) => row).filter(({ kind }) => kind === "channel")).get(name);
  const conv = picked ? decodeURIComponent(picked) : (own ?? indexOf((await findChannels(model.session, name, { limit: 100 })).channels).get(name));
  if (!conv) throw new UserError(t("commands.notFound", { name: rest }));
  if (!model.room(conv).listed) await join(model, conv);
  done();
  go(addressOf(conv));
}

/** @type {Command["run"]} */
async function changeStatus({ model, rest, go, done }) {
  if (!rest) {
    done();
    return go("/#settings/status");
  }
  const emoji = /^[\p{ExtPict}\p{RI}](?:\u200d\p{ExtPict}|\ufe0f|\p{EMod}|\p{RI})*/u.exec(rest)?.[0] ?? "";
  const clears = rest.toLowerCase() === "clear";
  await setStatus(model.session, clears ? {} : { emoji, text: rest.slice(emoji.length).trim() });
  model.people.doubt(model.me);
  done(clears ? t("availability.statusCleared") : t("availability.statusSaved"));
}

/** @type {Command["run"]} */
function createPoll({ rest, onSend, open, done }) {
  const send = (/** @type {object} */ message) => {
    onSend(message);
    done();
  };
  open(PollDialog, { initial: rest, onSend: send });
}

/** @param {"idle" | "online"} state @param {string} confirmation @returns {Command["run"]} */
const appears = (state, confirmation) => ({ model, done }) => {
  model.client.setPresence(state);
  done(confirmation);
};

/** @param {Place} place */
const isMuted = ({ room }) => room.muted || room.row.notify === "none";

/**
 * The commands by name, in the order of the suggestions. An encrypted conversation lacks those that would show the server a private text.
 * @type {Record<string, Command>}
 */
export const commands = {
  remind: {
    about: t("commands.remind"),
    usage: [t("commands.remindUsage")],
    available: ({ room }) => !room.private,
    run: remind,
  },
  invite: { about: t("conversation.addPeople"), usage: [t("commands.personUsage")], available: ({ room }) => room.info && mayInvite(room), run: invite },
  topic: { about: t("details.editTopic"), usage: [t("commands.textUsage")], available: ({ room }) => room.info && maySetTopic(room), run: setTopic },
  mute: {
    about: t("commands.mute"),
    available: ({ room }) => !room.saved,
    run: ({ room, done }) => room.set({ muted_until: mutedForever }).then(() => done(t("commands.muted"))),
  },
  unmute: {
    about: t("commands.unmute"),
    available: isMuted,
    run: ({ room, done }) => room.set({ muted_until: 0, ...(room.row.notify === "none" && { notify: "default" }) }).then(() => done(t("commands.unmuted"))),
  },
  leave: { about: t("commands.leave"), available: ({ room }) => !room.direct, run: opens(Leave) },
  dm: {
    about: t("commands.dm"),
    usage: [t("commands.personUsage"), t("commands.textUsage")],
    alias: "msg",
    available: ({ room }) => !room.private,
    run: directMessage,
  },
  join: { about: t("commands.join"), usage: [t("commands.channelUsage")], available: ({ model }) => accountMay(model.client).browse, run: joinChannel },
  search: {
    about: t("common.search"),
    usage: [t("commands.textUsage")],
    available: ({ model, room }) => accountMay(model.client).search && !room.private,
    run({ rest, go, done }) {
      done();
      go(searchAddress({ q: rest }));
    },
  },
  status: { about: t("commands.status"), usage: [t("commands.textUsage")], run: changeStatus },
  away: { about: t("commands.away"), run: appears("idle", t("commands.nowAway")) },
  active: { about: t("commands.active"), run: appears("online", t("commands.nowActive")) },
  poll: {
    about: t("controls.newPoll"),
    usage: [t("commands.textUsage")],
    offline: true,
    available: offersPolls,
    run: createPoll,
  },
  shrug: { about: t("commands.shrug"), usage: [t("commands.textUsage")], offline: true, run: ({ source, post }) => post(`${source} ¯\\_(ツ)_/¯`.trim()) },
  shortcuts: { about: t("shortcuts.title"), offline: true, run: opens(ShortcutsDialog) },
};

/** Another site's frame shows only one conversation, so it lacks the commands that lead elsewhere. @param {Command} command @param {Place} place */
export const isAvailable = (command, place) => (!place.model.embedded || command === commands.poll) && (!command.available || !!command.available(place));

/** Sends a command to the bot that has it, and returns whether there is one. @param {string} name @param {Place & Input} call */
async function runBotCommand(name, { model, room, draft, post }) {
  const { people } = model;
  const submitted = draft.shown;
  const users = possibleBots(room.id, audienceIn(model, room));
  const unknown = users.filter((user) => !people.profile(user)).slice(0, profilesMax);
  const found = unknown.length ? await profiles(model.session, unknown).catch(() => []) : []; // offline, the known bots must do
  if (draft.shown !== submitted) return true; // the user is still writing
  const all = botCommands(users, (user) => people.profile(user) ?? found.find((one) => one.user === user));
  const text = addressCommand(submitted, all);
  if (text) post(text);
  else if (all.some((one) => one.name === name)) throw new UserError(t("commands.ambiguous", { command: `/${name}` }));
  return !!text;
}

/** Runs a command, or rejects with the reason why it did not. @param {string} name @param {Place & Input} call */
export async function runCommand(name, call) {
  const found = Object.entries(commands).find(([key, { alias }]) => name === key || name === alias)?.[1];
  const command = `/${name.slice(0, 40)}`;
  if (!(found && isAvailable(found, call)) && (await runBotCommand(name, call))) return;
  if (!found) throw new UserError(t("commands.unknown", { command }));
  if (!found.offline && call.model.client.state.phase !== "online") throw new UserError(t("commands.offline", { command }));
  if (!isAvailable(found, call)) throw new UserError(t("commands.unavailable", { command }));
  if (call.rest && !found.usage) throw new UserError(t("commands.noArguments", { command }));
  await found.run(call);
}
