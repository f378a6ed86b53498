// Makes a test call, and names the step at which calls fail.
import { html, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";
import { rich, t } from "../i18n/translate.js";
import { english, facts, ltr, styled } from "./components.js";

/** @typedef {import("./test-call.js").Step} Step */

const works = () => t("consoleCalls.works");
const failed = (/** @type {unknown} */ why) => styled("badt", why);

function secureOutcome() {
  if (!isSecureContext) return failed(t("consoleCalls.noHTTPS"));
  return location.protocol === "https:" ? works() : styled("warnt", t("consoleCalls.onlyLocal"));
}

/** @param {Step} step */
function outcomeOf({ pending, error, unreachable }) {
  if (pending) return styled("soft", t("consoleCalls.testing"));
  if (error?.reason === "calls_disabled") return failed(rich("consoleCalls.disabled", { setting: english("calls.listen") }));
  if (error) return failed(errorText(error));
  return unreachable ? failed(rich("consoleCalls.blocked", { addresses: ltr(unreachable.join(", ")), setting: english("calls.advertise") })) : works();
}

/** @param {{cluster: import("./cluster.js").Cluster}} props */
export function Calls({ cluster: { access } }) {
  const [steps, setSteps] = useState(/** @type {Record<string, Step> | null} */ (null));
  const report = (/** @type {string} */ name, /** @type {Step} */ step) => setSteps((before) => ({ ...before, [name]: step }));
  const start = () => {
    setSteps({ server: { pending: true } });
    import("./test-call.js").then(({ testCall }) => testCall(access.session, report)).catch((error) => report("server", { error }));
  };
  const labels = { server: t("consoleCalls.server"), udp: english("UDP"), tcp: english("TCP") };
  const results = steps && [[english("HTTPS"), secureOutcome()], ...Object.entries(steps).map(([name, step]) => [labels[name], outcomeOf(step)])];
  const busy = Object.values(steps ?? {}).some(({ pending }) => pending);
  return html`<h1>${t("consoleCalls.title")}</h1><p class="soft about">${t("consoleCalls.intro")}</p>
    ${access.session
      ? html`<section class="card one test-call"><p><button class="btn main" disabled=${busy} onClick=${start}>${t("consoleCalls.start")}</button></p>
          <div role="status">${results && facts(results)}</div></section>`
      : html`<p class="note warn">${t("consoleCalls.needsAccount")}</p>`}`;
}
