// What the messages of a conversation look like and what can be done with them, in its log and in a
// thread.
import { html, useMemo, useRef, useState } from "../ui/view.js";
import { structureOf } from "../../sdk/index.js";
import { audienceOf, findMentions, mentionsMax } from "../../sdk/mention.js";
import { ownReactions, sameReaction } from "../../sdk/reactions.js";
import { rosterOf } from "../composer/mentions.js";
import { draftedThreads } from "../drafts/draft.js";
import { Encryption } from "../encryption/loader.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { lazy } from "../ui/lazy.js";
import { borrowTime, newDay } from "./days.js";
import { isMessage, showsOutside } from "./entries.js";
import { DaySeparator, joined, keyOf, Message, UnreadSeparator, SystemMessage } from "./message.js";
import { gather, isSystemMessage } from "./system-messages.js";

const dialogs = {
  ban: lazy(() => import("../moderation/dialogs.js"), "BanDialog"),
  delete: lazy(() => import("./delete-dialog.js"), "DeleteDialog", "idle"),
  forward: lazy(() => import("./forward.js"), "Forward", "idle"),
  reactions: lazy(() => import("./reactions.js"), "ReactionsDialog", "idle"),
  report: lazy(() => import("../moderation/dialogs.js"), "ReportDialog"),
  save: lazy(() => import("./forward.js"), "Save", "idle"),
};

export const failures = {
  timeout: [t("messages.sendTimedOut"), true],
  not_found: [t("messages.notMember"), false],
  conflict: [t("messages.serverRestored"), false],
  too_large: [t("messages.tooLong"), false],
};

// jump goes to a message, openThread to what answers one. In a thread it is the message that began
// it, and from says where the new messages begin. Gives what a Timeline needs, and the element
// `over` with what has to be asked and told.
/** @param {Record<string, any>} options */
export function useMessages({ model, room, log = room.log, draft, jump, openThread, leave, thread = 0, from = null, onDay }) {
  const [failure, setFailure] = useState(null); // of the last change
  const [dialog, setDialog] = useState(null); // the open dialog and its message
  const { people, status } = model;
  // A former member gets no entry for what they take back, so the answer has to do.
  const takenBack = (entry) => {
    if (room.ended) for (const shown of new Set([log, room.log])) shown.amend({ ...entry, sender: model.me });
  };
  const common = useMemo(
    () => ({ ...shared({ model, room, draft, setFailure, setDialog, leave, takenBack }), jump, openThread, thread }),
    [room, draft, people.version, room.info, room.lively, room.writable, room.mayPost, room.row.blocked],
  );
  const made = useRef(new WeakMap());
  const arrange = (entries, pending) => {
    const shown = entries.filter((entry) => isMessage(entry) || isSystemMessage(entry));
    return [...gather(model.privacy?.fold(shown, made.current) ?? shown, made.current), ...pending.filter((message) => thread || showsOutside(message))];
  };
  const render = (item, before, after) => {
    borrowTime(item, before);
    const isFirstNew = from && item.seq >= from.seq && !(before?.seq >= from.seq);
    const beforeNew = from && after?.seq >= from.seq && !(item.seq >= from.seq);
    return [
      newDay(before, item) && html`<${DaySeparator} key=${`day ${keyOf(item)}`} item=${item} onPick=${onDay} />`,
      isFirstNew && html`<${UnreadSeparator} key="new" n=${from.count} />`,
      (item.run || item.late) && html`<${Encryption} part="TimelineNotice" key="line ${keyOf(item)}" model=${model} room=${room} item=${item} />`,
      isMessage(item)
        ? html`<${Message} key=${keyOf(item)} item=${item} room=${common} state=${stateOf(item, model, room)}
            first=${isFirstNew || !joined(before, item)} last=${beforeNew || !joined(item, after)}
            again=${joined(before, item) && before.target === item.target} />`
        : !item.run && html`<${SystemMessage} key=${keyOf(item)} item=${item} model=${model} />`,
    ];
  };
  const version = useMemo(
    () => ({}),
    [common, from?.seq, status.now, room.receipts, room.quotes, draftedThreads(room).join()],
  );
  const over = [
    failure &&
      html`<p class="note bad toast" role="alert"><span class="grow">${failure}</span>
        <button class="btn bare s" onClick=${() => setFailure(null)}>${t("common.close")}</button></p>`,
    dialog &&
      html`<${dialogs[dialog.kind]} key=${dialog.kind + dialog.item.seq} ...${dialog} model=${model} room=${room} onClose=${() => setDialog(null)} />`,
  ];
  return { arrange, render, version, over, setFailure };
}

// The state of an own message; null for those of others.
function stateOf(item, model, room) {
  if (item.sender !== model.me) return null;
  if (item.seq) return item.only ? "sent" : room.stateOf(item.seq); // receipts say nothing of threads
  if (item.state === "sent") return "sent";
  if (item.state === "failed") return "failed";
  return model.status.now && model.status.now !== "back" ? "waiting" : "sending";
}

// What all messages of a conversation have in common.
function shared({ model, room, draft, setFailure, setDialog, leave, takenBack }) {
  const { me, people, client } = model;
  const name = (user) => (user === me ? t("common.you") : people.name(user));
  const { members, complete } = rosterOf(room);
  const writable = room.lively && room.writable && !room.row.blocked;
  const pins = new Set(room.info?.pinned);
  const failed = (error) => setFailure(errorText(error));
  const openDialog = (kind, item, at) => setDialog({ kind, item, at, takenBack });
  return {
    model,
    conv: room.id,
    me,
    failed,
    openDialog,
    faces: !room.direct,
    name,
    sender: (user) => (room.private && model.privacy?.nameWithID(user)) || name(user),
    fullName: (user) => people.name(user),
    // A name counts only for those whom the message did mention: names change, and the text does not. History does not say
    // whom an edit mentions, so there it counts for every member.
    mentions(item, text) {
      if (!/[@＠]/.test(text)) return [];
      const named = (item.mentions ?? structureOf(item).mentions ?? []).filter((user) => !complete || members.has(user));
      for (const user of named) people.name(user); // asks for names that are missing
      const everyone = item.everyone ?? structureOf(item).everyone;
      const anyMember = item.note?.edited && members.size * item.note.text?.length < 1e6; // each at sign is compared with each member
      return findMentions(text, [...named, ...(anyMember ? members : [])].map((user) => people.person(user))).flatMap((mention) => {
        const { from, to, user } = mention;
        if (everyone && audienceOf(text, mention) === everyone) return { ...mention, user: everyone, name: text.slice(from + 1, to), me: true };
        const counts = named.includes(user) || (named.length < mentionsMax && (user === me || members.has(user)));
        return counts ? { ...mention, name: people.name(user), me: user === me } : [];
      });
    },
    isGuest: (user) => people.isGuest(user),
    emojiIn: (text) => (room.private ? [] : (model.emoji?.rangesIn(text) ?? [])),
    writable,
    pinned: (item) => pins.has(item.seq),
    find: (seq) => room.quoted(seq),
    reply: (item) => draft.answer(item),
    async react({ seq, note }, emoji, remove) {
      if (!client.welcome && !(await client.ready().catch(failed))) return; // stored messages appear before the server's features are known
      // A former member of an encrypted conversation can remove only their latest reaction.
      const single = !model.has("multiple_reactions") || (room.private && room.ended && sameReaction(emoji, ownReactions(note).at(-1)));
      const sent = single ? client.react(room.id, seq, remove ? "" : emoji) : client[remove ? "removeReaction" : "addReaction"](room.id, seq, emoji);
      return sent.then(({ dup }) => remove && !dup && takenBack({ type: "react", target: seq, title: emoji }), failed);
    },
    conversation: room,
    draft,
    leave,
  };
}
