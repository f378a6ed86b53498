// A person's card: who they are, and what the user can do about them.
import { html, useEffect, useState } from "../ui/view.js";
import { isPrivate, privateID } from "../../sdk/index.js";
import { mayBan, mayChangeRoles, mayManage, mayRemove, mayRestrict, ranks } from "../../sdk/access.js";
import { findRole, setRole } from "../details/roles.js";
import { Encryption } from "../encryption/loader.js";
import { errorText } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { Moderation } from "../moderation/loader.js";
import { notifyActions } from "../notifications/conversation-menu.js";
import { addressOf } from "../shell/links.js";
import { FormDialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";
import { shortName } from "./names.js";
import { Popover } from "./popover.js";
import { InCommon, Profile } from "./profile.js";

/** @import { Model } from "../state/model.js" */
/** @import { Room } from "../state/room.js" */

const roleNames = { owner: t("common.owner"), admin: t("common.admin"), writer: t("common.member"), reader: t("common.readOnly") };

const Row = ({ icon, text, bad, run, ...more }) =>
  html`<li><button class=${bad ? "rowb bad" : "rowb"} onClick=${run} ...${more}><${Icon} name=${icon} /><span class="grow cut">${text}</span></button></li>`;

/** @param {{model: Model, room: Room | null, user: string, beside: Element | null, go: (path: string) => void, onClose: () => void}} props */
export function ProfileCard({ model, room, user, beside, go, onClose }) {
  useChanges(model, model.people);
  const [open, setOpen] = useState(""); // "mute", or the question before "block", "remove", "ban" or "restrict"
  const [failure, setFailure] = useState(null);
  // A page that shows several conversations names each with data-conv.
  const [encrypted] = useState(() => isPrivate(beside?.closest("[data-conv]")?.getAttribute("data-conv") ?? room?.id));
  const name = model.people.name(user);
  const short = shortName(name);
  const frame = (body) =>
    html`<${Popover} label=${name} beside=${beside} onClose=${onClose}><${Profile} model=${model} user=${user} heading="h2" />${body}<//>`;
  const failed = (error) => setFailure(errorText(error));
  const problem = failure && html`<p class="note bad" role="alert">${failure}</p>`;
  const membership =
    room && !room.direct && html`<${Membership} model=${model} room=${room} user=${user} onAsk=${setOpen} onFailure=${failed} />`;
  if (user === model.me)
    return frame(html`${problem}<ul class="rows last">
      <${Row} icon="edit" text=${t("people.editProfile")} run=${() => go("/#settings/profile")} />${membership}</ul>`);

  const direct = model.room(model.directID(user));
  if (open === "block")
    return html`<${FormDialog} title=${t("people.blockTitle", { name })} button=${t("people.block")} danger
      run=${() => direct.set({ blocked: true })} onClose=${onClose}><p>${t("people.blockExplanation")}</p><//>`;
  if (open === "remove" && room)
    return html`<${FormDialog} title=${t("people.removeTitle", { name })} button=${t("common.remove")} danger
      run=${() => setRole(model, room, user, "none")} onClose=${onClose}>
      <p>${t("people.removeExplanation", { title: model.title(room) })}</p><//>`;
  if (open === "ban" || open === "restrict")
    return html`<${Moderation} part=${open === "ban" ? "BanDialog" : "RestrictDialog"} model=${model} room=${room} user=${user} onClose=${onClose} />`;

  // From a private conversation the way leads to a private one, where the service allows it.
  const privately = encrypted && model.has("private") && !model.client.known.private_member;
  const write = () => go(addressOf(privately ? privateID(model.me, user) : direct.id));
  const muting = open === "mute";
  const choice = (action) => html`<${Row} icon=${action.icon} text=${action.text} run=${action.run} aria-pressed=${action.on} />`;
  return frame(html`<div class="deeds"><button class="btn main" onClick=${write}>
        <${Icon} name=${privately ? "lock" : "compose"} />${t("people.message")}</button>
      <button class="btn" aria-expanded=${muting} onClick=${() => setOpen(muting ? "" : "mute")}>
        <${Icon} name=${direct.muted ? "mute" : "bell"} />${direct.muted ? t("notifications.muted") : t("notifications.mute")}</button></div>
    ${muting && html`<ul class="rows">${notifyActions(model, direct, setFailure).map(choice)}</ul>`}
    ${problem}
    ${encrypted && html`<${Encryption} part="PersonCode" model=${model} user=${user} />`}
    <${InCommon} model=${model} user=${user} go=${go} />
    <ul class="rows last">
      ${membership}
      ${direct.row.blocked
        ? html`<${Row} icon="lock" text=${t("people.unblockUser", { name: short })} run=${() => direct.set({ blocked: false }).catch(failed)} />`
        : html`<${Row} icon="lock" text=${t("people.blockUser", { name: short })} bad run=${() => setOpen("block")} />`}</ul>`);
}

/** The role of a user in a conversation, undefined for none. `info` lists only the first members of a large one. */
function useRole(model, room, user) {
  const [found, setFound] = useState(undefined);
  const { info } = room;
  const listed = info?.members.find((member) => member.user === user)?.role;
  const beyond = !listed && info && mayManage(room) && info.members.length < info.member_count;
  useEffect(() => {
    if (beyond) findRole(model, room, user).then(setFound, () => {});
  }, [info, beyond]);
  return listed ?? (beyond ? found : undefined);
}

// For admins and owners: the person's place in the conversation that is open.
function Membership({ model, room, user, onAsk, onFailure }) {
  const [choosing, setChoosing] = useState(false);
  const has = useRole(model, room, user);
  const title = model.title(room);
  const ban = mayBan(model.me, room, user, has) && html`<${Row} icon="ban" text=${t("people.banFrom", { title })} bad run=${() => onAsk("ban")} />`;
  if (!has || !mayManage(room)) return ban; // a former member can be banned too
  const give = (role) => html`<${Row} icon=${role === has ? "check" : "none"} text=${roleNames[role]} aria-pressed=${role === has}
    run=${() => role === has || setRole(model, room, user, role).catch(onFailure)} />`;
  const current = html`${t("people.changeRole")}<small>${roleNames[has]}</small>`;
  return [
    mayChangeRoles(room) && html`<${Row} icon="user" text=${current} aria-expanded=${choosing} run=${() => setChoosing(!choosing)} />`,
    choosing && mayChangeRoles(room) && ranks.map(give),
    mayRestrict(model.me, room, user, has) && html`<${Row} icon="clock" text=${t("people.restrict")} run=${() => onAsk("restrict")} />`,
    user !== model.me && mayRemove(room, has) &&
      html`<${Row} icon="exit" text=${t("people.removeFrom", { title })} bad run=${() => onAsk("remove")} />`,
    ban,
  ];
}
