"use client";
import { useEffect, useId, useRef, useState, useSyncExternalStore, type KeyboardEvent as ReactKeyboardEvent, type ReactElement, type RefObject } from "react";
import type { Draft } from "../compose/draft.js";
import { draftOf } from "../compose/drafts.js";
import { actionOfKey } from "../compose/outgoing.js";
import { growWithText, replaceText } from "../compose/textarea.js";
import { ComposerContext } from "./composer-context.js";
import { slowModeText } from "./composer-labels.js";
import { useComponents } from "./config.js";
import { IconButton } from "./icon-button.js";
import { NewPoll } from "./lazy-controls.js";
import { useName } from "./names.js";
import { useChat, useSignOut } from "./provider.js";
import { useFormat } from "./settings.js";
import { Suggestions } from "./suggestions.js";
import { AttachButton, Tray, VoiceButton } from "./tray.js";
import { useBlocking } from "./use-blocking.js";
import { useComposer, type ComposerView } from "./use-composer.js";
import { isComposing, useEscape } from "./use-escape.js";
import type { Suggestion } from "./use-mentions.js";
import { useRequest } from "./use-request.js";
import { useThread } from "./use-timeline.js";

const isTouch = () => !!globalThis.matchMedia?.("(pointer: coarse)").matches;
const noChanges = () => () => {};

/** The props of {@link Composer}. */
export interface ComposerProps {
  conv: string;
  /** Sends replies to the thread that starts at this message. */
  root?: number;
  autoFocus?: boolean;
}

/** The field for new messages and edits. Enter sends, except on a touch screen. Shift+Enter starts a new line, and Up edits the last message. */
export function Composer({ conv, root = 0, autoFocus }: ComposerProps): ReactElement | null {
  const format = useFormat();
  const composer = useComposer(conv, root);
  const draft = draftOf(useChat(), conv, root);
  const { error } = useThread(conv, root);
  if (useSignOut().signedOut) return null;
  const unavailable = error?.code === "not_found" || error?.code === "forbidden"; // the message list says so
  if (composer.canPost && !unavailable) return <Editor key={draft.key} draft={draft} composer={composer} autoFocus={autoFocus} />;
  return (
    <>
      {!unavailable && <ReadOnly conv={conv} />}
      {composer.text && (
        <div className="chatnode chatnode-composer" dir={format.dir}>
          <textarea className="chatnode-reset" readOnly dir="auto" aria-label={format.text("unsentDraft")} value={composer.text} />
          <IconButton icon="trash" label={format.text("discard")} onClick={() => (draft.edit ? draft.cancel() : draft.clear())} />
        </div>
      )}
    </>
  );
}

/** Says why the user cannot write, and offers to end their own block. */
function ReadOnly({ conv }: { conv: string }): ReactElement {
  const format = useFormat();
  const { other, blocked, setBlocked } = useBlocking(conv);
  const name = useName(other);
  const { run, error } = useRequest();
  const unblock = setBlocked && <button type="button" className="chatnode-link" onClick={() => run(() => setBlocked(false))}>{format.text("unblock")}</button>;
  return (
    <p className="chatnode chatnode-notice" dir={format.dir}>
      {blocked ? <>{format.text("blockedUser", { name })} {unblock}</> : format.text("readOnly")}
      {error && <span className="chatnode-error" role="alert"> {format.error(error)}</span>}
    </p>
  );
}

/** Focuses the field when the user starts a quote or an edit here, but not when a stored draft has one. */
function useFocusRequests(draft: Draft, field: RefObject<HTMLTextAreaElement | null>): void {
  // A menu that closes returns the focus to its button first.
  useEffect(() => draft.targeted.listen(() => requestAnimationFrame(() => field.current?.focus({ preventScroll: true }))), [draft, field]);
}

function Editor({ draft, composer, autoFocus }: { draft: Draft; composer: ComposerView; autoFocus?: boolean }): ReactElement {
  const { Suggestions: List = Suggestions, ComposerContext: Context = ComposerContext, NewPoll: PollForm = NewPoll } = useComponents();
  const { Tray: Files = Tray, AttachButton: Attach = AttachButton, VoiceButton: Voice = VoiceButton } = useComponents();
  const { conv, root } = draft;
  const { text, suggestions, mention, editing } = composer;
  const [format, id] = [useFormat(), useId()];
  const touch = useSyncExternalStore(noChanges, isTouch, () => false);
  const field = useRef<HTMLTextAreaElement>(null);
  const [chosen, choose] = useState<string>(); // a key, so that the choice stays when the server adds results
  const [asking, setAsking] = useState(false);
  const ask = () => setAsking(true);
  const active = Math.max(0, suggestions.findIndex(({ key }) => key === chosen));
  const current = suggestions[active];
  useEffect(() => growWithText(field.current!), [text]);
  useFocusRequests(draft, field);

  const thenFocus = <A extends unknown[]>(action: (...args: A) => unknown) => (...args: A) => {
    action(...args);
    field.current?.focus({ preventScroll: true });
  };
  const pick = (suggestion: Suggestion) => replaceText(field.current!, suggestion.text, mention!.from, mention!.to);
  const suggestionAction = ({ key, shiftKey, altKey }: KeyboardEvent) => {
    if (!current || shiftKey || altKey) return undefined;
    if (key === "Tab" || (key === "Enter" && !current.typed)) return () => pick(current);
    const step = key === "ArrowDown" ? 1 : key === "ArrowUp" ? -1 : 0;
    if (step) return () => choose(suggestions.at((active + step) % suggestions.length)!.key);
    return key === "Escape" ? composer.dismiss : undefined;
  };
  const actionOf = (event: KeyboardEvent) => {
    const name = actionOfKey(event, draft, field.current!.selectionStart, touch);
    return suggestionAction(event) ?? (name && composer[name]);
  };
  const onEscape = useEscape(field, actionOf);
  const onKeyDown = (event: ReactKeyboardEvent) => {
    if (isComposing(event.nativeEvent)) return event.stopPropagation();
    if (event.key === "Escape") return onEscape(event);
    const action = actionOf(event.nativeEvent);
    if (!action) return;
    event.preventDefault();
    action();
  };
  const label = format.text(root ? "writeReply" : "write");
  const { cancel, resolve, declinePreview } = composer;
  // ARIA allows no combobox role on a textarea, so the field stays a textbox that controls the list.
  return (
    <div className="chatnode chatnode-composer" dir={format.dir}>
      <Context conv={conv} root={root}
        composer={{ ...composer, cancel: thenFocus(cancel), resolve: thenFocus(resolve), declinePreview: thenFocus(declinePreview) }} />
      {!editing && <Files conv={conv} root={root} />}
      {!editing && <Attach conv={conv} root={root} />}
      {composer.canPoll && !editing && !text && <IconButton icon="poll" label={format.text("newPoll")} aria-haspopup="dialog" onClick={ask} />}
      {asking && <PollForm conv={conv} root={root} onClose={() => setAsking(false)} />}
      <textarea className="chatnode-reset" ref={field} rows={1} dir={text ? "auto" : undefined} enterKeyHint={touch ? "enter" : "send"} value={text}
        autoFocus={autoFocus} aria-label={label} placeholder={composer.slowMs ? slowModeText(format, composer.slowMs) : label}
        aria-autocomplete="list" aria-controls={current && id} aria-activedescendant={current && `${id}-${active}`}
        onKeyDown={onKeyDown} onBlur={composer.dismiss} onSelect={({ currentTarget }) => composer.setCaret(currentTarget.selectionEnd)}
        onChange={({ target }) => {
          composer.setText(target.value, target.selectionEnd);
          choose(undefined);
        }} />
      {!editing && <Voice conv={conv} root={root} onSend={composer.send} />}
      <IconButton icon={editing ? "check" : "send"} className="chatnode-icon chatnode-send" label={format.text(editing ? "save" : "send")}
        aria-disabled={!composer.canSend} onClick={thenFocus(composer.send)} />
      {current && <List id={id} suggestions={suggestions} active={active} onPick={pick} />}
    </div>
  );
}
