import { html, useState } from "../ui/view.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Checkbox, Command, Secret, staysOpen } from "./components.js";

const scopeLabels = { read: "Read messages", send: "Send messages", manage: "Create and manage conversations" };

/** Creates an API key for the bot `user`. Without `user`, it creates a new bot with its first key. */
export function CreateKey({ call, user, onDone, onClose }) {
  const [typed, setTyped] = useState("");
  const [name, setName] = useState("");
  const [scopes, setScopes] = useState(["read", "send"]);
  const [key, setKey] = useState(null);
  const bot = user ?? typed.trim().toLowerCase();
  const toggle = (scope) => (on) => setScopes(on ? [...scopes, scope] : scopes.filter((other) => other !== scope));
  const run = async () => {
    const created = await call("POST", "users", { user: bot, bot: true, key_name: name.trim(), scopes });
    onDone();
    setKey(created.key);
    await staysOpen();
  };
  if (key) {
    return html`<${InfoDialog} title="API key of ${bot}" firm onClose=${onClose}><p>Copy the key now. It cannot be shown again.</p>
      <${Secret} label="API key" value=${key} /></>`;
  }
  // The server gives a key without scopes all of them, so at least one must be selected.
  return html`<${FormDialog} title=${user ? `Create an API key for ${user}` : "Create a bot"} button=${user ? "Create key" : "Create bot"}
    disabled=${!bot || !scopes.length} onClose=${onClose} run=${run}>
    ${!user && html`<${Field} id="bot" label="Username" hint="2–30 lowercase letters, digits, dots, hyphens or underscores" required autofocus
      autocomplete="off" autocapitalize="none" spellcheck="false" value=${typed} onInput=${(event) => setTyped(event.target.value)} />`}
    <${Field} id="key-name" label="Key name (optional)" autocomplete="off" maxlength="100" value=${name} onInput=${(event) => setName(event.target.value)} />
    <fieldset class="checks"><legend>Permissions</legend>${Object.entries(scopeLabels).map(([scope, label]) =>
      html`<${Checkbox} label=${label} checked=${scopes.includes(scope)} onToggle=${toggle(scope)} />`)}</fieldset>
    <${Command}>user add ${bot || "NAME"} --bot --scopes ${scopes.join(",")}</></>`;
}
