// The choice of microphone, camera and speaker, which this browser remembers.
import { html, useEffect, useState } from "../ui/view.js";
import { listDevices } from "../../sdk/calls/index.js";
import { t } from "../i18n/translate.js";
import { Dialog } from "../ui/modal.js";

/** @import { DeviceChoice, DeviceKind, JoinedCall } from "../../sdk/calls/index.js" */

const storageKey = "chatnode-call-devices";

/** @returns {DeviceChoice} */
export function savedDevices() {
  try {
    return { ...JSON.parse(localStorage.getItem(storageKey) ?? "{}") };
  } catch {
    return {}; // the browser stores nothing for this site
  }
}

/** @param {DeviceChoice} choice */
function saveDevices(choice) {
  try {
    localStorage.setItem(storageKey, JSON.stringify(choice));
  } catch {
    // The choice then lasts for this call only.
  }
}

/** @param {{call: JoinedCall, onClose: () => void}} props */
export function DevicesDialog({ call, onClose }) {
  const [choice, setChoice] = useState(savedDevices);
  const [devices, setDevices] = useState(null);
  useEffect(() => {
    const read = () => listDevices().then(setDevices, () => {});
    read();
    navigator.mediaDevices.addEventListener("devicechange", read);
    return () => navigator.mediaDevices.removeEventListener("devicechange", read);
  }, []);

  /** @param {DeviceKind} kind @param {string} label */
  const field = (kind, label) => {
    /** @type {MediaDeviceInfo[]} */
    const offered = devices?.[kind].filter(({ deviceId }) => deviceId !== "default") ?? []; // Chromium lists the default as a device
    const onChange = ({ target: { value } }) => {
      const next = { ...choice, [kind]: value };
      setChoice(next);
      saveDevices(next);
      call.setDevice(kind, value);
    };
    const chosen = offered.find(({ deviceId }) => deviceId === choice[kind])?.deviceId ?? "";
    return html`<div class="field"><label for="call-${kind}">${label}</label>
      <select class="input" id="call-${kind}" value=${chosen} onChange=${onChange}><option value="">${t("calls.defaultDevice")}</option>
        ${offered.map((device, i) => html`<option key=${device.deviceId} value=${device.deviceId} translate="no">${device.label || i + 1}</option>`)}
      </select></div>`;
  };
  return html`<${Dialog} label=${t("calls.devices")} onClose=${onClose}><form class="dlg" method="dialog"><h2>${t("calls.devices")}</h2>
    ${field("microphone", t("calls.microphone"))}${field("camera", t("calls.camera"))}${devices?.speaker.length > 0 && field("speaker", t("calls.speaker"))}
    <div class="row"><button class="btn main">${t("common.done")}</button></div></form><//>`;
}
