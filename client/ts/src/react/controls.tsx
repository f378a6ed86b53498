"use client";
import { useLayoutEffect, useRef, useState, type ComponentProps, type CSSProperties, type ReactElement } from "react";
import { pollOptionLengthMax, totalVotes } from "../messages/controls.js";
import { FormDialog } from "./form-dialog.js";
import { Icon } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { useControls, usePollForm, type ControlsProps, type NewPollProps } from "./use-controls.js";

/** A button that another user's action can remove. If it has the focus then, its message takes it. */
function TransientButton(props: ComponentProps<"button">): ReactElement {
  const ref = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    const button = ref.current!;
    return () => {
      const message = button.closest<HTMLElement>(".chatnode-message");
      if (!message || document.activeElement !== button) return;
      message.tabIndex = -1;
      message.focus({ preventScroll: true });
    };
  }, []);
  return <button ref={ref} type="button" {...props} />;
}

export function MessageButtons({ conv, message }: ControlsProps): ReactElement | null {
  const format = useFormat();
  const { click, clicked, sending } = useControls(conv, message);
  if (!click) return null;
  return (
    <div className="chatnode-choices">
      {message.buttons?.map((button) => (
        <TransientButton
          key={button.value} className="chatnode-button" onClick={() => click(button)}
          data-primary={button.style === "primary" || undefined} data-danger={button.style === "danger" || undefined}
        >
          {button.value === clicked && <Icon icon="check" label={format.text("sent")} />}<bdi>{button.label}</bdi>
        </TransientButton>
      ))}
      <small className="chatnode-aside">{format.text(sending ? "sending" : "choiceIsPublic")}</small>
    </div>
  );
}

export function PollOptions({ conv, message }: ControlsProps): ReactElement | null {
  const format = useFormat();
  const { poll, vote, close, error } = useControls(conv, message);
  const [closing, setClosing] = useState<typeof close>(); // kept, because the poll may be closed before the response arrives
  if (!poll) return null;
  const total = totalVotes(poll);
  const state = format.text(poll.closed ? "pollClosed" : poll.multiple ? "pollChooseAny" : "pollChooseOne");
  return (
    <div className="chatnode-options" role="group" aria-label={poll.question} data-multiple={poll.multiple || undefined}>
      {poll.options.map((option) => (
        <button
          key={option.reaction} type="button" className="chatnode-option" aria-pressed={option.own} aria-disabled={!vote} onClick={() => vote?.(option)}
          style={{ "--chatnode-share": `${(100 * option.votes) / (total || 1)}%` } as CSSProperties}
        >
          <bdi>{option.text}</bdi> <span role="img" aria-label={format.text("pollVotes", { count: option.votes })}>{format.number(option.votes)}</span>
        </button>
      ))}
      <small className="chatnode-aside">{state} · {format.text("pollVotes", { count: total })} · {format.text("pollNotAnonymous")}</small>
      {close && <TransientButton className="chatnode-link" onClick={() => setClosing(() => close)}>{format.text("closePoll")}</TransientButton>}
      {error && <p className="chatnode-error" role="alert">{format.error(error)}</p>}
      {closing && (
        <FormDialog title={format.text("closePoll")} action={format.text("closePoll")} request={closing} onClose={() => setClosing(undefined)}>
          <p className="chatnode-reset">{format.text("closePollWarning")}</p>
        </FormDialog>
      )}
    </div>
  );
}

export function NewPoll({ conv, root, onClose }: NewPollProps): ReactElement {
  const format = useFormat();
  const { question, setQuestion, options, setOption, multiple, setMultiple, send } = usePollForm(conv, root);
  return (
    <FormDialog title={format.text("newPoll")} action={format.text("send")} disabled={!send} request={async () => send?.()} onClose={onClose}>
      <label>
        {format.text("pollQuestion")}
        <input className="chatnode-input" dir="auto" value={question} data-autofocus onChange={({ target }) => setQuestion(target.value)} />
      </label>
      {options.map((text, i) => (
        <label key={i}>
          {format.text("pollOption", { number: i + 1 })}
          <input className="chatnode-input" dir="auto" value={text} maxLength={pollOptionLengthMax} onChange={({ target }) => setOption(i, target.value)} />
        </label>
      ))}
      <label className="chatnode-checkbox">
        <input type="checkbox" checked={multiple} onChange={({ target }) => setMultiple(target.checked)} />{format.text("pollMultiple")}
      </label>
      <small className="chatnode-aside">{format.text("pollNotAnonymous")}</small>
    </FormDialog>
  );
}
