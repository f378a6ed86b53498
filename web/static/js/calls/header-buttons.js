import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { icons } from "./icons.js";
import { callRequestsOf } from "./requests.js";
import { mayCall } from "./rules.js";

/**
 * The buttons in a conversation's header that start a call, or join the one in progress.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room}} props
 */
export function CallButtons({ model, room }) {
  const requests = callRequestsOf(model);
  useChanges(requests);
  const answersNobody = room.direct && (model.people.profile(room.other)?.bot || model.people.disabled(room.other));
  if (!mayCall(room) || answersNobody || requests.isIn(room.id)) return null;
  const { call } = room.row;
  if (!call) {
    return html`<${IconButton} icon="call" label=${t("calls.start")} onClick=${() => requests.join(room.id, {})} />
      <${IconButton} icon=${icons.camera} label=${t("calls.startVideo")} onClick=${() => requests.join(room.id, { video: true })} />`;
  }
  const elsewhere = call.seats.some(({ user }) => user === model.me);
  const description = elsewhere ? t("error.callAnsweredElsewhere") : t("calls.participantCount", { number: call.seats.length });
  const join = () => requests.join(room.id, { call: call.id, takeOver: elsewhere });
  return html`<button class="btn s call-go call-join" title=${description} onClick=${join}>
    <${Icon} name="call" s />${elsewhere ? t("calls.moveHere") : t("common.join")}</button>`;
}
