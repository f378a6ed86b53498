"use client";
import { useEffect, useRef, type ReactElement } from "react";
import { formatDuration } from "../media/kinds.js";
import { levelsShown } from "../media/recorder.js";
import { bars } from "../media/waveform.js";
import { fieldNear } from "./composer-field.js";
import { IconButton } from "./icon-button.js";
import { useFeature, useFormat } from "./settings.js";
import { useEscape } from "./use-escape.js";
import { usePermissions } from "./use-permissions.js";
import { useVoiceRecorder } from "./use-voice-recorder.js";

/** The props of `VoiceButton`. */
export interface VoiceButtonProps {
  conv: string;
  /** The first message of the thread that the note is for. */
  root?: number;
  /** Called when the user sends a recording, which is then in the tray. */
  onSend(this: void): void;
}

/** The button that records a voice note. During a recording, its controls cover the composer. */
export function VoiceButton({ conv, root, onSend }: VoiceButtonProps): ReactElement | null {
  const [format, wanted, { attach }] = [useFormat(), useFeature("voice"), usePermissions(conv)];
  const { recorder, recording, failure, supported } = useVoiceRecorder(conv, root);
  const latest = useRef(onSend);
  useEffect(() => void (latest.current = onSend));
  if (!recording && !(wanted && attach && supported)) return null;
  const stop = (keep: boolean, send = false) => void recorder.stop(keep).then((kept) => kept && send && latest.current());
  return (
    <>
      <IconButton icon="mic" label={format.text("record")} onClick={() => void recorder.start()} />
      {recording && <Recording {...recording} stop={stop} />}
      {failure && (
        <p className="chatnode-error chatnode-microphone-error" role="alert">
          {format.text(failure)} <button type="button" className="chatnode-link" onClick={() => stop(false)}>{format.text("close")}</button>
        </p>
      )}
    </>
  );
}

function Recording({ ms, levels, stop }: { ms: number; levels: number[]; stop(this: void, keep: boolean, send?: boolean): void }): ReactElement {
  const format = useFormat();
  const bar = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const field = fieldNear(bar.current);
    bar.current!.querySelector<HTMLElement>(".chatnode-send")!.focus();
    return () => field?.focus();
  }, []);
  const onKeyDown = useEscape(bar, () => () => stop(true));
  return (
    <div ref={bar} className="chatnode-recorder" role="group" aria-label={format.text("recording")} onKeyDown={onKeyDown}>
      <IconButton icon="trash" label={format.text("deleteRecording")} onClick={() => stop(false)} />
      <span role="timer" dir="ltr">{formatDuration(ms)}</span>
      <div className="chatnode-wave">
        <svg viewBox={`0 0 ${3 * levelsShown} 24`} preserveAspectRatio="xMaxYMid slice" aria-hidden="true">
          <path d={bars(levels, levelsShown - levels.length)} />
        </svg>
      </div>
      <IconButton icon="send" label={format.text("sendVoiceNote")} onClick={() => stop(true, true)} />
    </div>
  );
}
