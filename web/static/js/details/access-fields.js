// The settings that determine who can find a conversation, what new members see, and what members may do.
import { html } from "../ui/view.js";

const permissions = { members: "All members", admins: "Admins only" };

/** @param {{id: string, label: string, value: string, options: Record<string, string>, hint?: string | false, onPick: (value: string) => void}} props */
const Select = ({ id, label, value, options, hint, onPick }) => html`<div class="field"><label for=${id}>${label}</label>
  <select class="input" id=${id} value=${value} aria-describedby=${hint ? `${id}-more` : null} onChange=${(event) => onPick(event.target.value)}>
    ${Object.entries(options).map(([key, text]) => html`<option key=${key} value=${key}>${text}</option>`)}</select>
  ${hint && html`<p class="hint" id="${id}-more">${hint}</p>`}</div>`;

/**
 * `changes` holds the fields of the `alter` request that the user has chosen so far, and `onChange` adds to them.
 * @param {{model: import("../state/model.js").Model, room: import("../state/room.js").Room, changes: Record<string, any>,
 *   onChange: (changes: Record<string, any>) => void}} props
 */
export function AccessFields({ model, room, changes, onChange }) {
  const { info } = room;
  if (!info || !model.has("permissions")) return null;
  const { open, post = "members", invite = "admins", everyone = "" } = { ...info, ...changes };
  const pick = (name) => (value) => onChange({ [name]: value || undefined });
  const postField = html`<${Select} id="post" label="Who can post" value=${post} options=${permissions} onPick=${pick("post")} />`;
  if (!model.has("channels")) return postField;
  const channel = info.kind === "channel";
  const bySize = !channel && !info.everyone; // the default of groups, to which a group cannot return
  return html`${channel && html`<${Visibility} info=${info} changes=${changes} onChange=${onChange} />`}
    ${!room.private && !open && html`<${History} info=${info} changes=${changes} onChange=${onChange} />`}
    ${postField}
    ${!room.private && html`<${Select} id="invite" label="Who can invite" value=${invite} options=${permissions} onPick=${pick("invite")}
      hint=${info.invite === "members" && invite === "admins" && "The invite links that members have created will be revoked."} />`}
    <${Select} id="everyone" label="Who can use @all and @here" value=${everyone || (bySize ? "" : "admins")} onPick=${pick("everyone")}
      options=${{ ...(bySize && { "": "All members, while there are 50 or fewer" }), ...permissions }} />`;
}

function Visibility({ info, changes, onChange }) {
  const { open, listed } = { ...info, ...changes };
  // Public channels outside the directory are created with the API or the CLI.
  const options = { private: "Private", ...(info.open && !info.listed && { unlisted: "Readable by anyone with its link" }), public: "Public" };
  const hint = open && !info.open
    ? "Everyone on this server will be able to join this channel and read all its messages, including earlier ones."
    : listed && "Everyone on this server can find, read and join this channel.";
  const onPick = (value) => onChange({ open: value !== "private", listed: value === "public", policy: undefined, share_history: undefined });
  return html`<${Select} id="visibility" label="Visibility" value=${listed ? "public" : open ? "unlisted" : "private"} options=${options} hint=${hint}
    onPick=${onPick} />`;
}

function History({ info, changes, onChange }) {
  const policy = changes.policy ?? info.policy;
  const hasHidden = info.policy !== "all" || info.history_from > 0;
  const hints = {
    from_join: info.policy === "all" && "Current members keep the messages that they can read now.",
    all: hasHidden && !changes.share_history && "New members cannot see the messages that were sent while the history was hidden.",
  };
  return html`<${Select} id="history" label="Chat history for new members" value=${policy} options=${{ from_join: "Hidden", all: "Visible" }}
      hint=${hints[policy]} onPick=${(value) => onChange({ policy: value, share_history: undefined })} />
    ${policy === "all" && hasHidden && info.role === "owner" && html`<label class="setting-switch"><span class="grow"><b>Also share earlier messages</b>
      <small>Current and new members will see everything that was ever sent here. This can't be undone.</small></span>
      <input id="share-history" type="checkbox" role="switch" class="switch" checked=${!!changes.share_history}
        onChange=${({ target }) => onChange({ share_history: target.checked || undefined })} /></label>`}`;
}
