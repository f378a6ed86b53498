// The switch for emails about unread mentions and direct messages.
import { html, useEffect, useState } from "../ui/view.js";
import { emailNotices, setEmailNotices } from "../../sdk/email-notices.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { Switch } from "../ui/switch.js";

/** @param {{model: import("../state/model.js").Model}} props */
export function EmailNotices({ model }) {
  const [state, setState] = useState(/** @type {import("../../sdk/email-notices.js").EmailNotices | null} */ (null));
  const [failure, setFailure] = useState("");
  const failed = (/** @type {Error} */ error) => setFailure(errorText(error));
  const load = () => emailNotices(model.session).then(setState).then(() => setFailure(""), failed);
  const choose = (/** @type {boolean} */ on) => setEmailNotices(model.session, on).then(load, failed);
  useEffect(() => void load(), []);
  return html`${state?.available && html`<ul class="rows"><${Switch} icon="at" text=${t("settings.emailNotices")} on=${state.enabled} onChange=${choose}
      more=${state.has_address ? t("settings.emailNoticesHint") : t("settings.emailNoticesNoAddress")} /></ul>`}
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}`;
}
