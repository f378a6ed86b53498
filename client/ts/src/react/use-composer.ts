"use client";
import { useEffect, useMemo, useState } from "react";
import { addressCommand, begunCommand, botCommands, possibleBots } from "../compose/bot-commands.js";
import { hideChannelLinks, restoreChannelLinks, type ChannelLinks } from "../compose/channel-links.js";
import { syncDrafts } from "../compose/draft-sync.js";
import type { Draft } from "../compose/draft.js";
import { draftOf } from "../compose/drafts.js";
import type { MentionHint, Writing } from "../compose/hints.js";
import { linkToPreview, previewLookup, shownPreview } from "../compose/link-preview.js";
import { charactersLeft, composeText, saveEdit } from "../compose/outgoing.js";
import { sendDraft, showsTyping } from "../compose/send.js";
import { begunMention, type BegunMention } from "../compose/suggestions.js";
import type { ChatError } from "../errors.js";
import { isPrivate } from "../message.js";
import type { LinkPreview } from "../protocol.js";
import type { TimelineMessage } from "../state/snapshot.js";
import { repliesOf } from "../timeline.js";
import { isEditable } from "../messages/actions.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { useDraft } from "./use-draft.js";
import { useGuests } from "./use-guests.js";
import { commandSuggestions, useAudience, useLookup, useMentionHints, useSuggestions, type Suggestion } from "./use-mentions.js";
import { usePermissions } from "./use-permissions.js";
import { useThread, type TimelineView } from "./use-timeline.js";
import { useTray } from "./use-tray.js";

/** The message that is being quoted or edited. */
export interface ComposerTarget {
  seq: number;
  sender: string;
  /** Its current state, once it has loaded. */
  message?: TimelineMessage;
  /** The edit is waiting for the server. */
  saving?: boolean;
  /** Why the edit was not saved. */
  error?: ChatError;
}

/** The result of {@link useComposer}. */
export interface ComposerView {
  /** The text of the edit, or otherwise of the next message. A link to a channel appears as "#name", and is sent as a link. */
  text: string;
  /** Replaces the text. The caret is at its end by default. */
  setText(this: void, text: string, caret?: number): void;
  /** Reports that the caret has moved, or with undefined that the field has lost the focus. */
  setCaret(this: void, caret: number | undefined): void;
  /** The unfinished mention before the caret. */
  mention?: BegunMention;
  suggestions: Suggestion[];
  /** Completes the mention, and returns the new position of the caret. */
  pick(this: void, suggestion: Suggestion): number;
  /** Closes the suggestions until the user types again. */
  dismiss(this: void): void;
  /** Notes about the mentions; see `hintText`. */
  hints: MentionHint[];
  /** Whether the conversation has guests. Say so near the field. */
  guests: boolean;
  quote?: ComposerTarget;
  editing?: ComposerTarget;
  /** Ends the edit, or otherwise removes the quote. */
  cancel(this: void): void;
  /** Starts editing the user's latest message, if that is allowed. */
  editLast(this: void): void;
  /** A different draft from another device. */
  conflict?: string;
  /** Appends or discards the other device's draft. */
  resolve(this: void, keepBoth: boolean): void;
  /** The preview of the first link. It has no title while it loads. */
  preview?: LinkPreview & { url: string };
  declinePreview(this: void): void;
  /** Set near the length limit, and negative beyond it. */
  charactersLeft?: number;
  /** The interval of slow mode, or 0. An earlier message waits in the outbox. */
  slowMs: number;
  canPost: boolean;
  canSend: boolean;
  /** Whether to offer a new poll, which takes at least three members. */
  canPoll?: boolean;
  /** Sends the text and the files of `useTray`, or saves the edit. Returns false if nothing was queued. */
  send(this: void): boolean;
  /** Why the last message could not be queued. It stays in the field. */
  error?: ChatError;
}

interface Input {
  draft: Draft;
  /** The text that the user last typed. Any other text came from elsewhere, and opens no suggestions. */
  typed?: string;
  caret?: number;
  sent?: Writing["sent"];
  error?: ChatError;
}

/** Returns the state and the actions of a composer for a conversation, or for the thread that starts at `root`. */
export function useComposer(conv: string, root = 0): ComposerView {
  const chat = useChat();
  const draft = draftOf(chat, conv, root);
  const { shown: source, edit, reply, other } = useDraft(draft);
  const [timeline, may, { attachments }] = [useThread(conv, root), usePermissions(conv), useTray(conv, root)];
  const [mentions, previews, markdown] = [useFeature("mentions"), useFeature("linkPreviews"), useFeature("markdown")];
  const [typing, edits] = [useFeature("typing"), useFeature("edit")];
  const polls = useFeature("polls");
  const [input, setInput] = useState<Input>();
  const { typed, caret, sent, error } = input?.draft === draft ? input : ({} as Partial<Input>);
  // Deleted links are remembered until the field is empty, so that undo works.
  const links = useMemo((): ChannelLinks => new Map(), [draft, edit?.message.seq, !source, markdown]);
  const text = markdown ? hideChannelLinks(source, links) : source;

  const audience = useAudience(conv, timeline, mentions && /[@＠]|^\s*[/／]/.test(text || (sent?.text ?? "")));
  const commands = edit || !mentions ? [] : botCommands(possibleBots(conv, audience), audience.profile);
  const command = typed === text && caret ? begunCommand(text, caret) : undefined;
  const mention = command ?? (mentions && typed === text && caret ? begunMention(text, caret) : undefined);
  const people = useSuggestions(audience, command ? undefined : mention?.query, !edit && !root);
  const suggestions = command ? commandSuggestions(commands, command.query) : people;
  const hints = useMentionHints(audience, mentions && !suggestions.length ? { text, sent, edit, threadOnly: !!root } : { text: "" });
  const guests = useGuests(draft, timeline);
  const lookup = useMemo(() => previewLookup(chat), [chat]);
  const link = () => (previews ? linkToPreview(chat, draft) : undefined);
  useLookup(lookup, link());
  const target = useTarget(draft, timeline, edit?.message ?? reply, !!edit);
  useSentElsewhere(conv, timeline.messages);

  const setText = (next: string, at = next.length) => {
    draft.write(restoreChannelLinks(next, links));
    setInput({ draft, typed: next, caret: at });
    if (typing && next && !root && !draft.edit && showsTyping(audience)) chat.typing(conv);
  };
  // It reads the draft itself, because it may be called twice, or right after `setText`, without a render in between.
  const send = () => {
    if (!may.post || (draft.edit && (charactersLeft(draft.shown) ?? 0) < 0)) return false;
    const message = { ...composeText(addressCommand(draft.shown, commands) ?? draft.shown, audience, !!root), preview: link() };
    if (!mentions) message.mentions = message.everyone = undefined;
    if (!markdown) message.content_type = undefined;
    if (draft.edit && message.text) void saveEdit(chat, draft, message);
    const queued = draft.edit ? !!message.text : sendDraft(chat, draft, message, (failure) => setInput({ draft, error: failure }));
    if (queued) setInput({ draft, sent: draft.edit ? undefined : message });
    return queued;
  };
  const left = charactersLeft(source);
  return {
    text, setText, mention, suggestions, hints, guests, send, error,
    setCaret: (at) => setInput((old) => (old && old.caret !== at ? { ...old, caret: at } : old)),
    dismiss: () => setInput((old) => old && { ...old, typed: undefined }),
    pick({ text: completion }) {
      const { from, to } = mention ?? { from: text.length, to: text.length };
      setText(text.slice(0, from) + completion + text.slice(to), from + completion.length);
      return from + completion.length;
    },
    quote: edit ? undefined : target,
    editing: edit && target ? { ...target, saving: edit.saving, error: edit.error } : undefined,
    cancel: () => draft.cancel(),
    editLast() {
      const last = timeline.messages.filter(({ sender, deleted }) => sender === chat.user && !deleted).pop();
      if (edits && may.reply && !timeline.hasNewer && last?.entry && isEditable(last.entry)) draft.startEdit(last);
    },
    conflict: edit || !other ? undefined : hideChannelLinks(other.text),
    resolve: (keepBoth) => draft.resolve(keepBoth),
    preview: shownPreview(lookup, link()),
    declinePreview: () => draft.declinePreview(),
    charactersLeft: left,
    slowMs: (may.slowed && timeline.info?.slow_ms) || 0,
    canPost: may.post,
    canPoll: polls && may.post && !isPrivate(conv) && (timeline.info?.member_count ?? 0) > 2,
    canSend: may.post && (left ?? 0) >= 0 && (!!text.trim() || (!edit && attachments.length > 0)),
  };
}

/** Loads the quoted or edited message, and detaches the draft if it no longer exists. The server accepts replies to deleted messages. */
function useTarget(draft: Draft, { messages, quotes, status }: TimelineView, target: ComposerTarget | null, editing: boolean): ComposerTarget | undefined {
  const timeline = repliesOf(useChat(), draft.conv, draft.root);
  const seq = target?.seq;
  const message = seq ? (messages.find((one) => one.seq === seq) ?? quotes.get(seq)) : undefined;
  useEffect(() => {
    if (seq && message === undefined) timeline.quote(seq);
    // An effect may run twice, and the second run must not remove the quote that the edit was hiding.
    else if ((message === null || (editing && message?.deleted)) && editing === !!draft.edit) draft.detach();
  }, [draft, timeline, seq, message, editing, status]);
  return target ? { seq: target.seq, sender: target.sender, message: message ?? undefined } : undefined;
}

/** Lets the synchronization recognize a draft that another device has already sent. */
function useSentElsewhere(conv: string, messages: readonly TimelineMessage[]): void {
  const [chat, synchronized] = [useChat(), useFeature("drafts")];
  useEffect(() => {
    if (!synchronized) return undefined;
    const sync = syncDrafts(chat);
    const source = (wanted: string) => (wanted === conv ? messages.flatMap(({ entry }) => entry ?? []) : undefined);
    sync.sources.add(source);
    sync.dropSent();
    return () => void sync.sources.delete(source);
  }, [chat, conv, messages, synchronized]);
}
