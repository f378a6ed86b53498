// The participants of a call: a line of names, or a grid of pictures beside the shared screen.
import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { Avatar } from "../ui/avatar.js";
import { Icon } from "../ui/icons.js";
import { icons } from "./icons.js";
import { columnsFor } from "./rules.js";

/** @import { CallState, Participant } from "../../sdk/calls/index.js" */
/** @import { Model } from "../state/model.js" */

/** The SDK plays the sound. Browsers let a muted video start by itself. @param {{track: MediaStreamTrack}} props */
function Video({ track }) {
  const ref = useRef();
  useLayoutEffect(() => {
    const video = ref.current;
    Object.assign(video, { muted: true, srcObject: new MediaStream([track]) });
    return () => (video.srcObject = null);
  }, [track]);
  return html`<video ref=${ref} autoplay playsinline disablepictureinpicture aria-hidden="true"></video>`;
}

/** @param {{model: Model, participant: Participant, pictured: boolean}} props */
function Seat({ model, participant, pictured }) {
  const { user, self, connected, muted, speaking, camera } = participant;
  const name = model.people.name(user);
  const states = Object.entries({ self, muted, speaking, absent: !connected }).filter(([, on]) => on).map(([state]) => state);
  return html`<li class="call-seat ${states.join(" ")}" data-seat-of=${user} title=${name}>
    ${pictured && camera ? html`<${Video} track=${camera} />` : html`<${Avatar} id=${user} name=${name} size=${pictured ? "" : "xs"} />`}
    <span class="call-name"><span class="cut" dir="auto" translate="no">${self ? t("common.you") : name}</span>
      ${muted && html`<${Icon} name=${icons.microphoneOff} s label=${t("calls.muted")} />`}
      ${!connected && html`<${Icon} name="clock" s label=${t("calls.connecting")} />`}
      ${speaking && html`<span class="sr">${t("calls.speaking")}</span>`}</span></li>`;
}

/** @param {Model} model @param {readonly Participant[]} participants @param {boolean} pictured */
const seatsOf = (model, participants, pictured) =>
  participants.map((one) => html`<${Seat} key=${one.user} model=${model} participant=${one} pictured=${pictured} />`);

/** @param {{model: Model, state: CallState}} props */
export const Names = ({ model, state }) =>
  html`<ul class="call-names" tabindex="0" aria-label=${t("calls.participants")}>${seatsOf(model, state.participants, false)}</ul>`;

/** @param {{model: Model, state: CallState, children?: unknown}} props the child is a button for its corner */
export function Stage({ model, state: { participants, screen, sharing }, children }) {
  const grid = useRef();
  const [[width, height], setSize] = useState([1, 1]);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setSize([contentRect.width, contentRect.height]));
    observer.observe(grid.current);
    return () => observer.disconnect();
  }, []);
  const columns = columnsFor(participants.length, width, height);
  const rows = Math.ceil(participants.length / columns);
  // The user's own screen would show itself endlessly.
  const watched = !sharing && screen;
  return html`<div class=${watched ? "call-stage with-screen" : "call-stage"}>
    ${watched && html`<figure class="call-screen">${watched.track && html`<${Video} track=${watched.track} />`}
      <figcaption class="call-name"><span class="cut">${t("calls.screenOf", { name: model.people.name(watched.user) })}</span></figcaption></figure>`}
    <ul class="call-grid" ref=${grid} aria-label=${t("calls.participants")} style=${{ "--columns": columns, "--rows": rows }}>
      ${seatsOf(model, participants, true)}</ul>${children}</div>`;
}
