// Tells the user what has gone wrong with a call, and what to do about it.
import { html } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { Icon } from "../ui/icons.js";

/** The reasons that the SDK adds to those of the server. @type {Record<string, () => string>} */
const byReason = {
  insecure_context: () => t("calls.needsHTTPS"),
  calls_unsupported: () => t("calls.unsupported"),
  microphone_denied: () => t("calls.microphoneDenied"),
  microphone_missing: () => t("calls.microphoneMissing"),
  microphone_failed: () => t("calls.microphoneFailed"),
  camera_denied: () => t("calls.cameraDenied"),
  camera_missing: () => t("calls.cameraMissing"),
  camera_failed: () => t("calls.cameraFailed"),
  screen_denied: () => t("calls.screenFailed"),
  screen_missing: () => t("calls.screenFailed"),
  screen_failed: () => t("calls.screenFailed"),
  media_unreachable: () => t("calls.mediaUnreachable"),
  media_lost: () => t("calls.mediaLost"),
};

// Trying again cannot help with these.
const final = ["insecure_context", "calls_unsupported", "calls_disabled", "call_ended"];

/** @param {import("../../sdk/index.js").ChatError} error */
export const problemText = (error) => byReason[error.reason ?? ""]?.() ?? errorText(error);

/** @param {{bad?: boolean, text: string, children?: unknown}} props the children are buttons */
export const Notice = ({ bad, text, children }) =>
  html`<div class=${bad ? "note bad call-notice" : "note call-notice"}><${Icon} name="alert" /><p class="grow" role="alert">${text}</p>${children}</div>`;

/**
 * Explains why the user is not in the call, and offers the way back in.
 * @param {Pick<import("./layer.js").Props, "model" | "requests"> &
 *   {request: import("./requests.js").Request, joined?: number, sent: {muted?: boolean, video?: boolean}, error: any}} props
 *   `joined` is the ID of the call in which the user had a seat, and `sent` is how they had left their microphone and camera
 */
export function Failure({ model, requests, request, joined, sent, error }) {
  const { conv } = request;
  const { call } = model.room(conv).row;
  const seated = !!call?.seats.some(({ user }) => user === model.me);
  const elsewhere = error.reason === "call_answered_elsewhere" || (error.reason === "call_seat_lost" && seated);
  // The button must not ring anybody if the user only meant to answer or to return.
  const wanted = joined ?? request.call;
  const isPossible = !final.includes(error.reason) && (!wanted || call?.id === wanted);
  const retry = () => requests.join(conv, { ...sent, call: wanted, takeOver: elsewhere || !!joined || request.takeOver });
  return html`<${Notice} bad=${!elsewhere} text=${elsewhere ? t("error.callAnsweredElsewhere") : problemText(error)}>
    ${isPossible && html`<button class="btn s" onClick=${retry}>${elsewhere ? t("calls.moveHere") : t("common.retry")}</button>`}<//>`;
}
