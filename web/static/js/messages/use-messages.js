// What the messages of a conversation look like and what can be done with them, in its log and in a
// thread.
import { html, useEffect, useMemo, useRef, useState } from "../ui/view.js";
import { rosterOf } from "../../sdk/compose/audience.js";
import { structureOf, writtenAt } from "../../sdk/index.js";
import { toggleReaction } from "../../sdk/messages/actions.js";
import { borrowTime, newDay, joined } from "../../sdk/messages/grouping.js";
import { highlightsOf } from "../../sdk/messages/highlight.js";
import { gather, isSystemMessage } from "../../sdk/messages/system.js";
import { ownReactions } from "../../sdk/reactions.js";
import { audienceIn } from "../composer/audience.js";
import { showsOutside } from "../../sdk/message.js";
import { isMessage } from "../../sdk/state/entries.js";
import { userGroupsOf } from "../../sdk/state/user-groups.js";
import { Encryption } from "../encryption/loader.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { day } from "../lib/format.js";
import { useChanges } from "../lib/observable.js";
import { messageLayout } from "../settings/appearance.js";
import { lazy } from "../ui/lazy.js";
import { DaySeparator, Message, UnreadSeparator, SystemMessage } from "./message.js";
import { keyOf } from "./unsent.js";

const groupsMaxAge = 10_000; // ms

/** The dialogs about a message, by kind. */
export const dialogs = {
  ban: lazy(() => import("../moderation/dialogs.js"), "BanDialog"),
  delete: lazy(() => import("./delete-dialog.js"), "DeleteDialog", "idle"),
  forward: lazy(() => import("./forward.js"), "Forward", "idle"),
  reactions: lazy(() => import("./reactions.js"), "ReactionsDialog", "idle"),
  report: lazy(() => import("../moderation/dialogs.js"), "ReportDialog"),
  save: lazy(() => import("./forward.js"), "Save", "idle"),
};

// jump goes to a message, openThread to what answers one. In a thread it is the message that began
// it, and from says where the new messages begin. Gives what a Timeline needs, and the element
// `over` with what has to be asked and told. `quoted` has the quoted messages of a conversation that is not open.
// A caller that passes `onDialog` shows the dialogs itself.
/** @param {Record<string, any>} options */
export function useMessages({ model, room, log = room.log, draft, jump, openThread, leave, thread = 0, from = null, onDay, quoted, onDialog }) {
  const [failure, setFailure] = useState(null); // of the last change
  const [dialog, setDialog] = useState(null); // the open dialog and its message
  const { people, status } = model;
  const groups = userGroupsOf(model.client);
  useChanges(groups);
  useEffect(() => void groups.refresh(), [groups]);
  const amend = (change) => new Set([log, room.log]).forEach((shown) => shown.amend(change));
  const targetOf = ({ seq }) => ({ conv: room.id, seq, amend: room.ended ? amend : undefined });
  const find = (seq) => (quoted ? (quoted.find((entry) => entry.seq === seq) ?? { seq }) : room.quoted(seq));
  const settings = useMemo(() => JSON.stringify({ ...room.info, head: 0, msg_no: 0, time: 0, root: "" }), [room.info]); // without what each entry changes
  const common = useMemo(
    () => ({ ...shared({ model, room, draft, setFailure, setDialog: onDialog ?? setDialog, leave, targetOf }), find, jump, openThread, thread }),
    [room, draft, quoted, people.version, groups.all, settings, room.writable, room.mayPost, room.row.blocked],
  );
  const made = useRef(new WeakMap());
  const arrange = (entries, pending) => {
    const shown = entries.filter((entry) => isMessage(entry) || (isSystemMessage(entry) && !room.hides?.(entry)));
    return [...gather(model.privacy?.fold(shown, made.current) ?? shown, made.current), ...pending.filter((message) => thread || showsOutside(message))];
  };
  // The user's own messages can follow the read position, but they are not new.
  const firstNew = from && (log.entries.find((entry) => entry.seq >= from.seq && entry.sender !== model.me) ?? from).seq;
  const render = (item, before, after) => {
    borrowTime(item, before);
    const isFirstNew = from && item.seq >= firstNew && !(before?.seq >= firstNew);
    const beforeNew = from && after?.seq >= firstNew && !(item.seq >= firstNew);
    const dayIsImplied = quoted && !before && day(writtenAt(item)) === day(Date.now()); // an excerpt that begins today needs no heading
    return [
      newDay(before, item) && !dayIsImplied && html`<${DaySeparator} key=${`day ${keyOf(item)}`} item=${item} onPick=${onDay} />`,
      isFirstNew && html`<${UnreadSeparator} key="new" count=${from.count} more=${from.more} />`,
      (item.run || item.late) && html`<${Encryption} part="TimelineNotice" key="line ${keyOf(item)}" model=${model} room=${room} item=${item} />`,
      isMessage(item)
        ? html`<${Message} key=${keyOf(item)} item=${item} room=${common} state=${stateOf(item, model, room)}
            first=${isFirstNew || !joined(before, item)} last=${beforeNew || !joined(item, after)}
            again=${(quoted || joined(before, item)) && before?.target === item.target} />`
        : !item.run && html`<${SystemMessage} key=${keyOf(item)} item=${item} model=${model} />`,
    ];
  };
  const version = useMemo(
    () => ({}),
    [common, firstNew, status.now, room.receipts, room.quotes.all, room.draftedThreads.join(), messageLayout()],
  );
  const over = [
    failure &&
      html`<p class="note bad toast" role="alert"><span class="grow">${failure}</span>
        <button class="btn bare s" onClick=${() => setFailure(null)}>${t("common.close")}</button></p>`,
    dialog &&
      html`<${dialogs[dialog.kind]} key=${dialog.kind + dialog.item.seq} ...${dialog} model=${model} room=${room} log=${log}
        onClose=${() => setDialog(null)} />`,
  ];
  return { arrange, render, version, over, setFailure };
}

// The state of an own message; null for those of others.
function stateOf(item, model, room) {
  if (item.sender !== model.me) return null;
  if (item.seq) return item.only ? "sent" : room.deliveryOf(item.seq).state; // receipts say nothing of threads
  if (item.state === "sent") return "sent";
  if (item.state === "failed") return "failed";
  return model.status.now && model.status.now !== "back" ? "waiting" : "sending";
}

// What all messages of a conversation have in common.
function shared({ model, room, draft, setFailure, setDialog, leave, targetOf }) {
  const { me, people, client } = model;
  const name = (user) => (user === me ? t("common.you") : people.name(user));
  const { members, complete } = rosterOf(audienceIn(model, room));
  const groups = userGroupsOf(client);
  const context = {
    me, members, complete, groups: groups.all,
    person: (user) => people.person(user), name: (user) => people.name(user), unknown: (user) => people.unknown(user),
  };
  const mayBeNewGroup = (word) => !members.has(word) && (complete || (!groups.isHandle(word) && people.unknown(word)));
  const writable = room.writable && !room.row.blocked;
  const pins = new Set(room.info?.pinned);
  const failed = (error) => setFailure(errorText(error));
  const openDialog = (kind, item, at) => setDialog({ kind, item, at, targetOf });
  return {
    model,
    conv: room.id,
    me,
    failed,
    openDialog,
    faces: !room.direct,
    name,
    sender: (user) => (room.private && model.privacy?.nameWithID(user)) || (messageLayout() === "rows" ? people.name(user) : name(user)),
    fullName: (user) => people.name(user),
    mentions(item, text) {
      if (!/[@＠]/.test(text)) return []; // most messages then need no parsing of their metadata
      const { mentions = item.mentions, everyone = item.everyone } = structureOf(item);
      if (mentions?.some(mayBeNewGroup)) groups.refresh(groupsMaxAge);
      return highlightsOf(text, { mentions, everyone, editedText: item.note?.edited && item.note.text }, context);
    },
    emojiIn: (text) => (room.private ? [] : (model.emoji?.rangesIn(text) ?? [])),
    writable,
    pinned: (item) => pins.has(item.seq),
    react: (item, emoji) => toggleReaction(client, targetOf(item), ownReactions(item.note), emoji).catch(failed),
    conversation: room,
    draft,
    leave,
  };
}
