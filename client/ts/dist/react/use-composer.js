"use client";
import { useEffect, useMemo, useState } from "react";
import { addressCommand, begunCommand, botCommands, possibleBots } from "../compose/bot-commands.js";
import { hideChannelLinks, restoreChannelLinks } from "../compose/channel-links.js";
import { syncDrafts } from "../compose/draft-sync.js";
import { draftOf } from "../compose/drafts.js";
import { linkToPreview, previewLookup, shownPreview } from "../compose/link-preview.js";
import { charactersLeft, composeText, saveEdit } from "../compose/outgoing.js";
import { sendDraft, showsTyping } from "../compose/send.js";
import { begunMention } from "../compose/suggestions.js";
import { isPrivate } from "../message.js";
import { repliesOf } from "../timeline.js";
import { isEditable } from "../messages/actions.js";
import { useChat } from "./provider.js";
import { useFeature } from "./settings.js";
import { useDraft } from "./use-draft.js";
import { useGuests } from "./use-guests.js";
import { commandSuggestions, useAudience, useLookup, useMentionHints, useSuggestions } from "./use-mentions.js";
import { usePermissions } from "./use-permissions.js";
import { useThread } from "./use-timeline.js";
import { useTray } from "./use-tray.js";
/** Returns the state and the actions of a composer for a conversation, or for the thread that starts at `root`. */
export function useComposer(conv, root = 0) {
    const chat = useChat();
    const draft = draftOf(chat, conv, root);
    const { shown: source, edit, reply, other } = useDraft(draft);
    const [timeline, may, { attachments }] = [useThread(conv, root), usePermissions(conv), useTray(conv, root)];
    const [mentions, previews, markdown] = [useFeature("mentions"), useFeature("linkPreviews"), useFeature("markdown")];
    const [typing, edits] = [useFeature("typing"), useFeature("edit")];
    const polls = useFeature("polls");
    const [input, setInput] = useState();
    const { typed, caret, sent, error } = input?.draft === draft ? input : {};
    // Deleted links are remembered until the field is empty, so that undo works.
    const links = useMemo(() => new Map(), [draft, edit?.message.seq, !source, markdown]);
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
    const setText = (next, at = next.length) => {
        draft.write(restoreChannelLinks(next, links));
        setInput({ draft, typed: next, caret: at });
        if (typing && next && !root && !draft.edit && showsTyping(audience))
            chat.typing(conv);
    };
    // It reads the draft itself, because it may be called twice, or right after `setText`, without a render in between.
    const send = () => {
        if (!may.post || (draft.edit && (charactersLeft(draft.shown) ?? 0) < 0))
            return false;
        const message = { ...composeText(addressCommand(draft.shown, commands) ?? draft.shown, audience, !!root), preview: link() };
        if (!mentions)
            message.mentions = message.everyone = undefined;
        if (!markdown)
            message.content_type = undefined;
        if (draft.edit && message.text)
            void saveEdit(chat, draft, message);
        const queued = draft.edit ? !!message.text : sendDraft(chat, draft, message, (failure) => setInput({ draft, error: failure }));
        if (queued)
            setInput({ draft, sent: draft.edit ? undefined : message });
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
            if (edits && may.reply && !timeline.hasNewer && last?.entry && isEditable(last.entry))
                draft.startEdit(last);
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
function useTarget(draft, { messages, quotes, status }, target, editing) {
    const timeline = repliesOf(useChat(), draft.conv, draft.root);
    const seq = target?.seq;
    const message = seq ? (messages.find((one) => one.seq === seq) ?? quotes.get(seq)) : undefined;
    useEffect(() => {
        if (seq && message === undefined)
            timeline.quote(seq);
        // An effect may run twice, and the second run must not remove the quote that the edit was hiding.
        else if ((message === null || (editing && message?.deleted)) && editing === !!draft.edit)
            draft.detach();
    }, [draft, timeline, seq, message, editing, status]);
    return target ? { seq: target.seq, sender: target.sender, message: message ?? undefined } : undefined;
}
/** Lets the synchronization recognize a draft that another device has already sent. */
function useSentElsewhere(conv, messages) {
    const [chat, synchronized] = [useChat(), useFeature("drafts")];
    useEffect(() => {
        if (!synchronized)
            return undefined;
        const sync = syncDrafts(chat);
        const source = (wanted) => (wanted === conv ? messages.flatMap(({ entry }) => entry ?? []) : undefined);
        sync.sources.add(source);
        sync.dropSent();
        return () => void sync.sources.delete(source);
    }, [chat, conv, messages, synchronized]);
}
