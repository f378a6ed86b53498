// What a search of all conversations covers, and the way to the rest.
import { html } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { useTabState } from "../lib/tab-state.js";

/** @typedef {{q: string, from: string, days: string, widened?: boolean}} Form `widened` extends a conversation's search to all of them */

/** @type {Form} */
export const blankForm = { q: "", from: "", days: "" };

/** Returns the address of a search. The query is in the fragment, which no proxy logs. @param {Partial<Form>} form */
export const searchAddress = ({ q = "", from, days }) => `/#search?${new URLSearchParams({ q, ...(from && { from }), ...(days && { days }) })}`;

/** The form of the search in all encrypted conversations. It must not reach the browser's history. */
export const useEncryptedForm = () => useTabState("encrypted search", blankForm, true);

/**
 * Names the readable messages that the server does not search.
 * @param {{model: import("../state/model.js").Model, form: Partial<Form>, go: (address: string) => void}} props
 */
export function ScopeNotes({ model, form, go }) {
  const [, setEncryptedForm] = useEncryptedForm();
  const searchEncrypted = () => {
    setEncryptedForm({ ...blankForm, ...form });
    go("/#search?encrypted");
  };
  return model.list().some((room) => room.private) && html`<p class="soft scope-note">${t("search.withoutEncrypted")}
    <button class="btn s" onClick=${searchEncrypted}>${t("search.searchEncrypted")}</button></p>`;
}
