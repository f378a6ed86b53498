import { html } from "../ui/view.js";
import { addressOf } from "../shell/links.js";
import { directorySearch } from "./directory.js";
import { Namesake } from "./namesake.js";

/**
 * Shows a {@link Namesake} in a dialog that names a conversation. `except` is the conversation that is being renamed.
 * @param {{model: import("../state/model.js").Model, title: string, except?: string, go: (address: string) => void, onClose: () => void}} props
 */
export function NameHint({ model, title, except, go, onClose }) {
  const open = (conv) => {
    onClose();
    go(addressOf(conv));
  };
  return html`<${Namesake} search=${directorySearch(model)} title=${title} except=${except} onOpen=${open} />`;
}
