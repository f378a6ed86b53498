// The workspace's policy for two-factor sign-in, and the administrator's own factors.
import { html, useEffect, useState } from "../ui/view.js";
import { errorText, UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { OwnFactors } from "../two-factor/own-factors.js";
import { useRequest } from "../ui/request.js";
import { Command, ErrorNote } from "./components.js";

/** @import { Cluster } from "./cluster.js" */

const policies = { off: t("consoleSecurity.optional"), admins: t("consoleSecurity.admins"), everyone: t("consoleSecurity.everyone") };

/** Says how many users a policy would sign out. @param {{call: Cluster["call"], policy: string}} props */
function Preview({ call, policy }) {
  const [text, setText] = useState(t("common.loading"));
  useEffect(() => {
    call("GET", `two-factor/preview?require=${policy}`)
      .then(({ signed_out: users }) => setText(t("consoleSecurity.signedOut", { number: count(users) })), (cause) => setText(errorText(cause)));
  }, []);
  return html`<p aria-live="polite"><b>${text}</b></p>`;
}

/** @param {{cluster: Cluster}} props */
function Policy({ cluster: { access, call } }) {
  const [{ policy, saved, failure }, setStored] = useState({});
  const [chosen, setChosen] = useState("");
  const { busy, error, run } = useRequest();
  useEffect(() => {
    call("GET", "two-factor").then(({ require }) => setStored({ policy: require }), (cause) => setStored({ failure: errorText(cause) }));
  }, [access.viewOnly]);
  if (!policy) return html`<${ErrorNote} text=${failure} />`;
  const save = async () => {
    try {
      const { require } = await call("POST", "two-factor", { require: chosen });
      setStored({ policy: require, saved: true });
      setChosen("");
    } catch (cause) {
      throw cause.reason === "second_factor_setup_required" ? new UserError(t("consoleSecurity.ownFirst")) : cause;
    }
  };
  const submit = (/** @type {Event} */ event) => {
    event.preventDefault();
    run(save);
  };
  const shown = chosen || policy;
  const option = (/** @type {string[]} */ [value, text]) =>
    html`<label><input type="radio" name="policy" value=${value} checked=${value === shown} onChange=${() => setChosen(value)} />${text}</label>`;
  return html`<form class="card one factor-policy" onSubmit=${submit}><h2 id="policy">${t("twoFactor.title")}</h2>
    <fieldset class="choice" aria-labelledby="policy" disabled=${busy || !access.may()}>${Object.entries(policies).map(option)}</fieldset>
    <p class=${chosen && chosen !== "off" ? "factor-warning" : "soft"}>${t("consoleSecurity.effect")}</p>
    ${chosen && chosen !== "off" && html`<${Preview} key=${chosen} call=${call} policy=${chosen} />`}<${ErrorNote} text=${error} />
    <div class="factor-actions"><button class="btn main" disabled=${busy || !chosen}>${t("common.save")}</button>
      <span role="status">${saved && !chosen && t("settings.saved")}</span></div>
    <${Command}>workspace two-factor --require ${shown}</></form>`;
}

/** The console's Security page. @param {{cluster: Cluster}} props */
export function Security({ cluster }) {
  const { session } = cluster.access;
  return html`<h1>${t("consoleSecurity.title")}</h1><${Policy} cluster=${cluster} /><h2>${t("consoleSecurity.ownAccount")}</h2>
    ${session ? html`<${OwnFactors} session=${session} />` : html`<p class="soft about">${t("consoleSecurity.needsAccount")}</p>`}`;
}
