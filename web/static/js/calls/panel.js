// The panel of the user's call. It lies above the whole app, so that it stays while they read other conversations, and covers nothing.
import { html, useEffect, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { locale, t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { addressOf, openHere } from "../shell/links.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { DevicesDialog } from "./devices-dialog.js";
import { icons } from "./icons.js";
import { Failure, Notice, problemText } from "./problems.js";
import { elapsedText } from "./rules.js";
import { Names, Stage } from "./seats.js";
import { playTone, ringback } from "./tones.js";
import { useCall } from "./use-call.js";

/** @import { CallState, JoinedCall } from "../../sdk/calls/index.js" */
/** @import { Props } from "./layer.js" */

/** @param {Props & {request: import("./requests.js").Request}} props */
export function CallPanel(props) {
  const { model, requests, request } = props;
  const { call, state, sent } = useCall(props);
  const room = model.room(request.conv);
  const panel = useRef();
  const [collapsed, setCollapsed] = useState(false);
  useChanges(room.rowChanges);
  useLayoutEffect(() => {
    document.body.classList.add("in-call");
    return () => document.body.classList.remove("in-call");
  }, []);

  const ended = state.phase === "ended";
  const hasVideo = state.participants.some(({ camera }) => camera) || (!!state.screen && !state.sharing);
  const staged = hasVideo && !collapsed;
  useEffect(() => void (!staged && document.fullscreenElement === panel.current && document.exitFullscreen()), [staged]);
  const toggleFullScreen = () => (document.fullscreenElement ? document.exitFullscreen() : panel.current.requestFullscreen()).catch(() => {});
  // It comes first, so that Mute does not move from under the pointer when somebody turns on a camera.
  const videoToggle = html`<${IconButton} icon=${collapsed ? icons.expand : icons.collapse} label=${collapsed ? t("calls.showVideo") : t("calls.hideVideo")}
    onClick=${() => setCollapsed(!collapsed)} />`;
  return html`<section class=${staged ? "call staged" : "call"} ref=${panel} data-phase=${state.phase} aria-label=${t("calls.voice")}>
    <div class="call-bar">
      <div class="call-title"><a class="cut" dir="auto" translate="no" href=${addressOf(room.id)} onClick=${openHere}>${model.title(room)}</a>
        ${!ended && html`<${Progress} model=${model} state=${state} />`}</div>
      ${!staged && state.participants.length > 0 && html`<${Names} model=${model} state=${state} />`}
      <div class="call-controls">
        ${hasVideo && videoToggle}
        ${ended
          ? html`<${IconButton} icon="close" label=${t("common.close")} onClick=${() => requests.close()} />`
          : html`<${Controls} call=${call} state=${state} />`}</div></div>
    ${ended
      ? state.error && html`<${Failure} ...${props} joined=${state.call?.id} sent=${sent} error=${state.error} />`
      : html`<${Notices} call=${call} state=${state} />`}
    ${staged && html`<${Stage} model=${model} state=${state}>
      ${document.fullscreenEnabled && html`<${IconButton} icon=${icons.fullScreen} label=${t("calls.fullScreen")} onClick=${toggleFullScreen} />`}<//>`}
  </section>`;
}

/** What the call is waiting for, or else its duration. @param {{model: Props["model"], state: CallState}} props */
function Progress({ model, state: { phase, call, participants } }) {
  const [, tick] = useState(null);
  useEffect(() => {
    const timer = setInterval(() => tick({}), 500);
    return () => clearInterval(timer);
  }, []);
  const now = model.client.now();
  const ringing = !!call && !call.answered && now < (call.ring_until ?? 0);
  useEffect(() => (ringing ? playTone(ringback) : undefined), [ringing]);

  let waiting = "";
  if (phase === "preparing") waiting = t("calls.allowMicrophone");
  else if (phase === "reconnecting") waiting = t("calls.reconnecting");
  else if (ringing) waiting = t("calls.ringing");
  else if (phase === "connecting") waiting = t("calls.connecting");
  else if (participants.length === 1) waiting = t("calls.alone");
  // The duration is outside the live region, or screen readers would read out every second.
  return html`<small class="soft"><span role="status">${waiting}</span>
    ${!waiting && call && html`<span class="num" role="timer" dir="ltr">${elapsedText(now - (call.answered ?? call.started), locale)}</span>`}</small>`;
}

/** @param {{call: JoinedCall, state: CallState}} props */
function Controls({ call, state: { phase, muted, camera, sharing } }) {
  const [choosing, setChoosing] = useState(false);
  const disabled = phase === "preparing";
  return html`<${IconButton} class=${muted ? "tool call-mute off" : "tool call-mute"} icon=${muted ? icons.microphoneOff : icons.microphone}
      label=${muted ? t("calls.unmute") : t("calls.mute")} onClick=${() => call.setMuted(!muted)} />
    <${IconButton} class=${camera ? "tool on" : "tool"} icon=${camera ? icons.camera : icons.cameraOff} disabled=${disabled}
      label=${camera ? t("calls.cameraOff") : t("calls.cameraOn")} onClick=${() => call.setCamera(!camera)} />
    ${!!navigator.mediaDevices?.getDisplayMedia && html`<${IconButton} class=${sharing ? "tool on" : "tool"} icon=${icons.screen} disabled=${disabled}
      label=${sharing ? t("calls.stopSharing") : t("calls.shareScreen")} onClick=${() => call.setSharing(!sharing)} />`}
    <${IconButton} icon=${icons.devices} label=${t("calls.devices")} disabled=${disabled} onClick=${() => setChoosing(true)} />
    <button class="btn stop call-leave" onClick=${() => call.leave()}><${Icon} name=${icons.hangUp} /><span>${t("calls.leave")}</span></button>
    ${choosing && html`<${DevicesDialog} call=${call} onClose=${() => setChoosing(false)} />`}`;
}

/** What the user should know while the call continues. @param {{call: JoinedCall, state: CallState}} props */
function Notices({ call, state: { error, audioBlocked, videoPaused, sharing } }) {
  const [dismissed, setDismissed] = useState(null);
  return [
    error && error !== dismissed && html`<${Notice} bad text=${problemText(error)}>
      <${IconButton} icon="close" s label=${t("common.close")} onClick=${() => setDismissed(error)} /><//>`,
    audioBlocked && html`<${Notice} bad text=${t("calls.audioBlocked")}>
      <button class="btn s" onClick=${() => call.resumeAudio()}>${t("calls.playAudio")}</button><//>`,
    videoPaused && html`<${Notice} text=${t("calls.videoPaused")} />`,
    sharing && html`<${Notice} text=${t("calls.youShare")} />`,
  ];
}
