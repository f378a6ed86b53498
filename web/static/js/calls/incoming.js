// The calls that ring.
import { html, useEffect, useState } from "../ui/view.js";
import { declineCall, watchIncomingCalls } from "../../sdk/calls/index.js";
import { t } from "../i18n/translate.js";
import { RoomAvatar } from "../list/conversation-row.js";
import { keyName } from "../shell/keyboard.js";
import { addressOf } from "../shell/links.js";
import { Icon } from "../ui/icons.js";
import { icons } from "./icons.js";
import { mayCall } from "./rules.js";
import { playTone, ringtone } from "./tones.js";

/** @import { IncomingCall } from "../../sdk/calls/index.js" */
/** @import { Props } from "./layer.js" */

/** Shows the oldest call that rings. The next one appears when the user has dealt with it. @param {Props} props */
export function IncomingCalls(props) {
  const { model, requests } = props;
  const [ringing, setRinging] = useState(/** @type {IncomingCall[]} */ ([]));
  // The server needs a moment to learn of a decline, and might not be reached at all.
  const [declined, setDeclined] = useState(/** @type {string[]} */ ([]));
  useEffect(() => watchIncomingCalls(model.client, setRinging), [model]);
  const decline = (/** @type {IncomingCall} */ incoming) => {
    setDeclined([...declined.filter((key) => ringing.some((one) => keyOf(one) === key)), keyOf(incoming)]);
    declineCall(model.client, incoming.conv, incoming.call.id).catch(() => {}); // the call then becomes a missed one
  };
  const shown = ringing.find((one) => !requests.isIn(one.conv) && !declined.includes(keyOf(one)) && mayCall(model.room(one.conv)));
  return shown && html`<${Card} key=${keyOf(shown)} ...${props} ...${shown} onDecline=${() => decline(shown)} />`;
}

/** @param {IncomingCall} incoming */
const keyOf = ({ conv, call }) => `${conv} ${call.id}`;

/** @param {Props & IncomingCall & {onDecline: () => void}} props */
function Card({ model, requests, go, conv, call, onDecline }) {
  const room = model.room(conv);
  const busy = !!requests.current && !requests.failed;
  useEffect(() => (busy ? undefined : playTone(ringtone)), [busy]); // the others in the user's call would hear it too
  const answer = (/** @type {boolean} */ video) => () => {
    requests.join(conv, { call: call.id, video });
    if (model.open !== room) go(addressOf(conv));
  };
  const name = model.people.name(call.caller);
  const kind = call.video ? t("calls.incomingVideo") : t("calls.incoming");
  return html`<section class="call-incoming" aria-label=${kind}>
    <${RoomAvatar} model=${model} room=${room} />
    <div role="alert"><b class="cut" dir="auto" translate="no">${model.title(room)}</b>
      <p class="soft">${room.direct ? kind : t("calls.callerIsCalling", { name })}</p>
      ${busy && html`<p class="soft">${t("calls.answerLeaves")}</p>`}
      <p class="sr">${t("calls.shortcutHint", { keys: `${keyName("Ctrl")} Shift H` })}</p></div>
    <div class="row">
      <button class="btn stop" onClick=${onDecline}><${Icon} name=${icons.hangUp} />${t("calls.decline")}</button>
      <button class="btn call-go" onClick=${answer(false)}><${Icon} name="call" />${t("calls.answer")}</button>
      ${call.video && html`<button class="btn call-go" onClick=${answer(true)}><${Icon} name=${icons.camera} />${t("calls.answerWithVideo")}</button>`}
    </div></section>`;
}
