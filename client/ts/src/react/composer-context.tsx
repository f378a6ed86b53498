"use client";
import { useName } from "./names.js";
import type { ReactElement, ReactNode } from "react";
import { endsInCode, plainLine } from "../messages/blocks.js";
import { hostOf } from "../messages/link-card.js";
import { editTitle, hintText, limitText } from "./composer-labels.js";
import { Icon, IconButton, type IconName } from "./icon-button.js";
import { useChat, useConnection } from "./provider.js";
import { useFormat } from "./settings.js";
import type { ComposerTarget, ComposerView } from "./use-composer.js";
import { useQuote } from "./use-message.js";

/** The props of {@link ComposerContext}. */
export interface ComposerContextProps {
  conv: string;
  root: number;
  composer: ComposerView;
}

function Bar({ icon, title, text, failed, children }: { icon: IconName; title: string; text: string; failed?: boolean; children: ReactNode }): ReactElement {
  return (
    <div className="chatnode-context" data-failed={failed || undefined}>
      <Icon icon={icon} />
      <div><strong role="status" dir="auto">{title}</strong> <span dir="auto">{text}</span></div>
      {children}
    </div>
  );
}

function Target({ conv, root, composer: { editing, cancel }, target }: ComposerContextProps & { target: ComposerTarget }): ReactElement {
  const [format, { user }, { phase }, name] = [useFormat(), useChat(), useConnection(), useName(target.sender)];
  const title = editing ? editTitle(format, editing, phase === "online") : format.text(target.sender === user ? "replyToSelf" : "replyTo", { name });
  const { line } = useQuote(conv, target.seq, root);
  return (
    <Bar icon={editing ? "edit" : "reply"} title={title} text={line} failed={!!target.error}>
      <IconButton icon="close" label={format.text("cancel")} onClick={cancel} />
    </Bar>
  );
}

/** What appears above the field: the quoted or edited message, another device's draft, the link preview and hints. */
export function ComposerContext({ conv, root, composer }: ComposerContextProps): ReactElement {
  const { quote, editing, conflict, preview, charactersLeft: left, error } = composer;
  const format = useFormat();
  const target = editing ?? quote;
  return (
    <>
      {conflict && (
        <Bar icon="compose" title={format.text("otherDraft")} text={plainLine(conflict)}>
          <button type="button" className="chatnode-link" onClick={() => composer.resolve(true)}>{format.text("addOtherDraft")}</button>
          <button type="button" className="chatnode-link" onClick={() => composer.resolve(false)}>{format.text("discard")}</button>
        </Bar>
      )}
      {target && <Target conv={conv} root={root} composer={composer} target={target} />}
      {preview && (
        <Bar icon="link" title={preview.title ?? format.text("loadingPreview")} text={preview.text ?? hostOf(preview.url)}>
          <IconButton icon="close" label={format.text("declinePreview")} onClick={composer.declinePreview} />
        </Bar>
      )}
      <div className="chatnode-hints" aria-live="polite">
        {composer.guests && <p className="chatnode-reset">{format.text("hasGuests")}</p>}
        {composer.hints.map((hint, i) => <p className="chatnode-reset" key={i}>{hintText(format, hint)}</p>)}
        {endsInCode(composer.text) && <p className="chatnode-reset">{format.text("inCodeBlock", { fence: "```" })}</p>}
        {left !== undefined && <p className="chatnode-reset" data-failed={left < 0 || undefined}>{limitText(format, left)}</p>}
      </div>
      {error && <p className="chatnode-error" role="alert">{format.error(error)}</p>}
    </>
  );
}
