// Records voice notes. A press begins one that goes on until Send or Delete; holding sends on release, and sliding away cancels.
import { html, useEffect, useMemo, useRef } from "../ui/view.js";
import { formatDuration } from "../../sdk/media/kinds.js";
import { canRecord, levelsShown, VoiceRecorder } from "../../sdk/media/recorder.js";
import { bars } from "../../sdk/media/waveform.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { IconButton } from "../ui/icon-button.js";
import { icon } from "./components.js";

const heldFor = 700; // ms of recording, from which a release sends
const slideAway = 80; // pixels

const failures = {
  microphoneBlocked: t("attachments.microphoneBlocked"),
  noMicrophone: t("attachments.noMicrophone"),
  microphoneFailed: t("attachments.microphoneFailed"),
};

/** Stands where Send is while there is nothing to send. onSend is called when the note is in the tray. */
export function Microphone({ tray, onSend, children }) {
  const recorder = useMemo(() => new VoiceRecorder(tray), [tray]);
  useChanges(recorder);
  const { recording, failure } = recorder.state;
  const now = useRef({ finger: null }).current;
  /** @param {"send" | "keep" | "delete"} how */
  const end = async (how) => {
    if (!recorder.state.recording) return;
    now.finger = null;
    if ((await recorder.stop(how !== "delete")) && how === "send") onSend();
  };
  // If the user leaves the conversation, the recording waits in its tray.
  useEffect(() => () => void recorder.stop(true), [recorder]);
  const gestures = {
    onPointerDown(event) {
      if (event.button) return;
      event.currentTarget.setPointerCapture(event.pointerId);
      now.finger = event.clientX;
      recorder.start();
    },
    onPointerMove: (event) => now.finger !== null && Math.abs(event.clientX - now.finger) > slideAway && end("delete"),
    onPointerUp() {
      if (now.finger !== null && (recording?.ms ?? 0) > heldFor) end("send");
      now.finger = null;
    },
    onPointerCancel: () => (now.finger = null),
    onTouchEnd: (event) => event.cancelable && event.preventDefault(), // or a tap would click Send, which is now under the finger
    onContextMenu: (event) => event.preventDefault(),
    onClick: (event) => event.detail === 0 && recorder.start(), // by a key or a screen reader
  };
  if (!canRecord()) return children;
  return html`<${IconButton} class="tool mic" icon=${icon("mic")} label=${t("attachments.record")} ...${gestures} />
    ${recording && html`<${Recorder} recording=${recording} held=${now.finger !== null} end=${end} />`}
    ${failure && html`<p class="note bad refusal" role="alert"><span class="grow">${failures[failure]}</span>
      <button class="btn bare s" onClick=${() => recorder.stop(false)}>${t("common.close")}</button></p>`}`;
}

/** Covers the box while somebody speaks. */
function Recorder({ recording, held, end }) {
  const send = useRef();
  useEffect(() => {
    const box = send.current?.closest(".box");
    const covered = [...(box?.querySelectorAll(":scope > :not(.recorder, .mic)") ?? [])];
    for (const element of covered) element.inert = true;
    send.current?.focus();
    return () => covered.forEach((element) => (element.inert = false));
  }, []);
  const { levels } = recording;
  return html`<div class="recorder" role="group" aria-label=${t("attachments.recording")} onKeyDown=${({ key }) => key === "Escape" && end("keep")}>
    <${IconButton} icon="trash" label=${t("attachments.deleteRecording")} onClick=${() => end("delete")} />
    <span class="rec num" role="timer">${formatDuration(recording.ms)}</span>
    ${held && html`<span class="soft">${t("attachments.slideToCancel")}</span>`}
    <svg class="grow" viewBox="0 0 600 24" preserveAspectRatio="xMaxYMid slice" aria-hidden="true">
      <path d=${bars(levels, levelsShown - levels.length)} /></svg>
    <${IconButton} class="go" ref=${send} icon="send" label=${t("attachments.sendVoiceNote")} onClick=${() => end("send")} /></div>`;
}
