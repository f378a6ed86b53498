// Records voice notes. A press begins one that goes on until Send or Delete; holding sends on release, and sliding away cancels.
import { html, useEffect, useRef, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { IconButton } from "../ui/icon-button.js";
import { bars, encodeWave, icon } from "./components.js";
import { formatDuration } from "./describe.js";

const types = ["audio/mp4;codecs=mp4a.40.2", "audio/webm;codecs=opus", "audio/mp4", "audio/ogg"]; // the most widely playable first
const sampleEvery = 80; // ms
const waveLevels = 64;
const heldFor = 700; // ms of recording, from which a release sends
const slideAway = 80; // pixels
const lengthMax = 3_600_000; // ms

const refusals = {
  NotAllowedError: t("attachments.microphoneBlocked"),
  NotFoundError: t("attachments.noMicrophone"),
};

/** The loudest of each stretch, with the loudest of all as 1. @param {number[]} levels */
function waveOf(levels) {
  const peaks = Array.from({ length: waveLevels }, (_, i) => {
    const from = Math.floor((i * levels.length) / waveLevels);
    return Math.max(0, ...levels.slice(from, Math.max(from + 1, Math.floor(((i + 1) * levels.length) / waveLevels))));
  });
  const loudest = Math.max(0.1, ...peaks);
  return encodeWave(peaks.map((peak) => peak / loudest));
}

class Recording {
  /** @type {number[]} */
  levels = [];
  #began = performance.now();

  /** @param {MediaStream} stream @param {() => void} onSample @param {() => void} onBroken the microphone is gone, or the note is as long as one may be */
  constructor(stream, onSample, onBroken) {
    const audio = new AudioContext();
    const analyser = audio.createAnalyser();
    audio.createMediaStreamSource(stream).connect(analyser);
    const samples = new Float32Array(analyser.fftSize);
    const parts = [];
    this.recorder = new MediaRecorder(stream, { mimeType: types.find((type) => MediaRecorder.isTypeSupported(type)), audioBitsPerSecond: 48_000 });
    this.recorder.ondataavailable = ({ data }) => parts.push(data);
    this.recorder.start();
    const timer = setInterval(() => {
      analyser.getFloatTimeDomainData(samples);
      this.levels.push(Math.min(1, Math.sqrt(Math.max(...samples.map(Math.abs)))));
      if (this.ms > lengthMax || !stream.active) onBroken();
      else onSample();
    }, sampleEvery);
    /** @type {Promise<Blob[]>} */
    this.stopped = new Promise((done) => (this.recorder.onstop = () => done(parts)));
    this.release = () => {
      clearInterval(timer);
      for (const track of stream.getTracks()) track.stop(); // or the browser goes on showing that it listens
      audio.close();
    };
  }

  get ms() {
    return performance.now() - this.#began;
  }

  async stop() {
    const known = { duration_ms: Math.ceil(this.ms), wave: waveOf(this.levels) };
    if (this.recorder.state !== "inactive") this.recorder.stop();
    this.release();
    const parts = await this.stopped;
    const type = (parts[0]?.type || "audio/webm").split(";")[0];
    return { file: new File(parts, `Voice note.${type === "audio/mp4" ? "m4a" : type.split("/")[1]}`, { type }), known };
  }
}

/** Stands where Send is while there is nothing to send. onSend is called when the note is in the tray. */
export function Microphone({ tray, onSend, children }) {
  const [, draw] = useState(null);
  const [refusal, setRefusal] = useState(null);
  const now = useRef({ recording: null, asking: false, gone: false, finger: null }).current;
  /** @param {"send" | "keep" | "delete"} how */
  const end = async (how) => {
    const { recording } = now;
    if (!recording) return;
    Object.assign(now, { recording: null, finger: null });
    draw({});
    const { file, known } = await recording.stop();
    if (how === "delete" || !file.size) return;
    tray.add([file], known);
    if (how === "send") onSend();
  };
  const begin = async () => {
    if (now.asking || now.recording) return;
    now.asking = true;
    setRefusal(null);
    const refused = (error) => setRefusal(refusals[error.name] ?? t("attachments.microphoneFailed"));
    const stream = await navigator.mediaDevices.getUserMedia({ audio: true }).catch(refused);
    now.asking = false;
    if (!stream) return;
    now.recording = new Recording(stream, () => draw({}), () => end("keep"));
    if (now.gone) end("delete");
    draw({});
  };
  // What was said is not lost when the user goes elsewhere: it waits in the tray.
  useEffect(() => () => void ((now.gone = true), end("keep")), []);
  const gestures = {
    onPointerDown(event) {
      if (event.button) return;
      event.currentTarget.setPointerCapture(event.pointerId);
      now.finger = event.clientX;
      begin();
    },
    onPointerMove: (event) => now.finger !== null && Math.abs(event.clientX - now.finger) > slideAway && end("delete"),
    onPointerUp() {
      if (now.finger !== null && now.recording?.ms > heldFor) end("send");
      now.finger = null;
    },
    onPointerCancel: () => (now.finger = null),
    onContextMenu: (event) => event.preventDefault(),
    onClick: (event) => event.detail === 0 && begin(), // by a key or a screen reader
  };
  if (!navigator.mediaDevices || !globalThis.MediaRecorder) return children; // browsers record only with HTTPS and on localhost
  return html`<${IconButton} class="tool mic" icon=${icon("mic")} label=${t("attachments.record")} ...${gestures} />
    ${now.recording && html`<${Recorder} recording=${now.recording} held=${now.finger !== null} end=${end} />`}
    ${refusal && html`<p class="note bad refusal" role="alert"><span class="grow">${refusal}</span>
      <button class="btn bare s" onClick=${() => setRefusal(null)}>${t("common.close")}</button></p>`}`;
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
  const levels = recording.levels.slice(-200);
  return html`<div class="recorder" role="group" aria-label=${t("attachments.recording")} onKeyDown=${({ key }) => key === "Escape" && end("keep")}>
    <${IconButton} icon="trash" label=${t("attachments.deleteRecording")} onClick=${() => end("delete")} />
    <span class="rec num" role="timer">${formatDuration(recording.ms)}</span>
    ${held && html`<span class="soft">${t("attachments.slideToCancel")}</span>`}
    <svg class="grow" viewBox="0 0 600 24" preserveAspectRatio="xMaxYMid slice" aria-hidden="true"><path d=${bars(levels, 200 - levels.length)} /></svg>
    <${IconButton} class="go" ref=${send} icon="send" label=${t("attachments.sendVoiceNote")} onClick=${() => end("send")} /></div>`;
}
