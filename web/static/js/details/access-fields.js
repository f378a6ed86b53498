// The settings that determine who can find a conversation, what new members see, and what members may do.
import { html } from "../ui/view.js";
import { owns } from "../../sdk/access.js";
import { t } from "../i18n/translate.js";

const permissions = { members: t("details.allMembers"), admins: t("create.adminsOnly") };

/** @param {{id: string, label: string, value: string, options: Record<string, string>, hint?: string | false, onPick: (value: string) => void}} props */
const Select = ({ id, label, value, options, hint, onPick }) => html`<div class="field"><label for=${id}>${label}</label>
  <select class="input" id=${id} value=${value} aria-describedby=${hint ? `${id}-more` : null} onChange=${(event) => onPick(event.target.value)}>
    ${Object.entries(options).map(([key, text]) => html`<option key=${key} value=${key}>${text}</option>`)}</select>
  ${hint && html`<p class="hint" id="${id}-more">${hint}</p>`}</div>`;

/**
 * `changes` holds the fields of the `alter` request that the user has chosen so far, and `onChange` adds to them.
 * @param {{room: import("../state/room.js").Room, changes: Record<string, any>, onChange: (changes: Record<string, any>) => void}} props
 */
export function AccessFields({ room, changes, onChange }) {
  const { info } = room;
  if (!info) return null;
  const { open, post = "members", invite = "admins", everyone = "", pin_messages = "admins", set_topic = "admins" } = { ...info, ...changes };
  const pick = (name) => (value) => onChange({ [name]: value || undefined });
  const channel = info.kind === "channel";
  const bySize = !channel && !info.everyone; // the default of groups, to which a group cannot return
  return html`${channel && !room.asGuest && html`<${Visibility} info=${info} changes=${changes} onChange=${onChange} />`}
    ${!room.private && !open && !room.asGuest && html`<${History} room=${room} changes=${changes} onChange=${onChange} />`}
    <${Select} id="post" label=${t("create.whoCanPost")} value=${post} options=${permissions} onPick=${pick("post")} />
    ${!room.private && html`<${Select} id="invite" label=${t("details.whoCanInvite")} value=${invite} options=${permissions} onPick=${pick("invite")}
      hint=${info.invite === "members" && invite === "admins" && t("details.memberLinksRevoked")} />`}
    <${Select} id="everyone" label=${t("details.whoCanMentionAll")} value=${everyone || (bySize ? "" : "admins")} onPick=${pick("everyone")}
      options=${{ ...(bySize && { "": t("details.allMembersIfSmall") }), ...permissions }}
      hint=${bySize && !everyone && t("details.allMembersIfSmallHint")} />
    <${Select} id="pin-messages" label=${t("details.whoCanPin")} value=${pin_messages} options=${permissions} onPick=${pick("pin_messages")} />
    <${Select} id="set-topic" label=${t("details.whoCanSetTopic")} value=${set_topic} options=${permissions} onPick=${pick("set_topic")} />`;
}

function Visibility({ info, changes, onChange }) {
  const { open, listed } = { ...info, ...changes };
  // Public channels outside the directory are created with the API or the CLI.
  const unlisted = info.open && !info.listed && { unlisted: t("details.unlisted") };
  const options = { private: t("details.private"), ...unlisted, public: t("details.public") };
  const hint = open && !info.open ? t("details.becomesPublic") : listed && t("details.publicHint");
  const onPick = (value) => onChange({ open: value !== "private", listed: value === "public", policy: undefined, share_history: undefined });
  return html`<${Select} id="visibility" label=${t("details.visibility")} value=${listed ? "public" : open ? "unlisted" : "private"} options=${options}
    hint=${hint} onPick=${onPick} />`;
}

function History({ room, changes, onChange }) {
  const { info } = room;
  const policy = changes.policy ?? info.policy;
  const hasHidden = info.policy !== "all" || info.history_from > 0;
  const hints = {
    from_join: info.policy === "all" && t("details.historyKept"),
    all: hasHidden && !changes.share_history && t("details.historyStaysHidden"),
  };
  const options = { from_join: t("create.historyHidden"), all: t("create.historyVisible") };
  return html`<${Select} id="history" label=${t("create.history")} value=${policy} options=${options}
      hint=${hints[policy]} onPick=${(value) => onChange({ policy: value, share_history: undefined })} />
    ${policy === "all" && hasHidden && owns(room) && html`<label class="setting-switch"><span class="grow"><b>${t("details.shareHistory")}</b>
      <small>${t("details.shareHistoryHint")}</small></span>
      <input id="share-history" type="checkbox" role="switch" class="switch" checked=${!!changes.share_history}
        onChange=${({ target }) => onChange({ share_history: target.checked || undefined })} /></label>`}`;
}
