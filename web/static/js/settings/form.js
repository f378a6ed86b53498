import { html, useState } from "../ui/view.js";
import { errorText } from "../i18n/error-text.js";

/**
 * A form on a settings page. It shows the text that `run` returns, or the error that it throws.
 * @param {{button: string, run: () => Promise<string>, children?: unknown}} props
 */
export function Form({ button, run, children }) {
  const [said, setSaid] = useState(null);
  const submit = async (event) => {
    event.preventDefault();
    setSaid(null); // so that the same answer is seen, and read out, again
    try {
      setSaid([await run(), "ok"]);
    } catch (error) {
      setSaid([errorText(error), "bad"]);
    }
  };
  return html`<form class="cards form" onSubmit=${submit}>${children}
    ${said && html`<p class="note ${said[1]}" role="status">${said[0]}</p>`}
    <div class="row"><button class="btn main">${button}</button></div></form>`;
}
