// The dialog in which users browse, search and join public channels.
import { html, useRef, useState } from "../ui/view.js";
import { printable } from "../../sdk/names.js";
import { t } from "../i18n/translate.js";
import { CreateDialog } from "../list/create-dialog.js";
import { addressOf } from "../shell/links.js";
import { Avatar } from "../ui/avatar.js";
import { Dialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";
import { useRequest } from "../ui/request.js";
import { join, queryMax, useChannels } from "./directory.js";

const pageSize = 30;

/** @param {{model: import("../state/model.js").Model, go: (address: string) => void, onClose: () => void}} props */
export function BrowseDialog({ model, go, onClose }) {
  const [text, setText] = useState("");
  const { error: failure, run } = useRequest();
  const shown = useRef(); // empty once the user has left the list
  const [creating, setCreating] = useState(false);
  const [archived, setArchived] = useState(false);
  const { channels, waiting, partial, error, more, retry } = useChannels(model, text.trim(), pageSize, archived);
  if (creating) return html`<${CreateDialog} model=${model} go=${go} onClose=${onClose} channel />`;
  const open = (conv) => {
    onClose();
    go(addressOf(conv));
  };
  const joinAndOpen = (conv) => run(() => join(model, conv).then(() => shown.current && open(conv)));
  const problem = error ?? (partial && t("channels.partial"));
  const empty = text.trim() ? t("channels.noResults") : archived ? t("channels.noneArchived") : t("channels.empty");
  const tab = (value, label) => html`<button aria-pressed=${archived === value} onClick=${() => setArchived(value)}>${label}</button>`;
  return html`<${Dialog} label=${t("channels.browse")} onClose=${onClose}><div class="dlg browse" ref=${shown}><h2>${t("channels.browse")}</h2>
    <label class="seek"><${Icon} name="search" s />
      <input type="search" placeholder=${t("channels.search")} aria-label=${t("channels.search")} maxlength=${queryMax} autofocus
        value=${text} onInput=${(event) => setText(event.target.value)} /></label>
    <div class="seg" role="group" aria-label=${t("list.filterLabel")}>
      ${tab(false, t("channels.active"))}${tab(true, t("list.filterArchived"))}</div>
    <div class="scroll" aria-busy=${waiting}>
      <ul role="list">${channels.map((channel) => html`<${ChannelRow} key=${channel.conv} channel=${channel} onOpen=${open} onJoin=${joinAndOpen} />`)}</ul>
      <p class="soft" role="status">${!channels.length && !waiting && !error && empty}</p>
      ${more && html`<button class="btn bare" onClick=${more}>${t("common.showMore")}</button>`}
    </div>
    ${problem && html`<p class="note bad" role="alert"><${Icon} name="alert" /><span class="grow">${problem}</span>
      <button class="btn s" onClick=${retry}>${t("common.retry")}</button></p>`}
    ${failure && html`<p class="note bad" role="alert"><${Icon} name="alert" />${failure}</p>`}
    <div class="row"><button class="btn" onClick=${() => setCreating(true)}>${t("channels.create")}</button>
      <button class="btn main" onClick=${onClose}>${t("common.done")}</button></div></div><//>`;
}

/** @param {{channel: import("../../sdk/index.js").ListedChannel, onOpen: (conv: string) => void, onJoin: (conv: string) => void}} props */
function ChannelRow({ channel: { conv, title, topic, member_count, joined, archived }, onOpen, onJoin }) {
  const name = printable(title || conv);
  const preview = (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    onOpen(conv);
  };
  return html`<li><a class="rowb" href=${addressOf(conv)} onClick=${preview}><${Avatar} id=${conv} room size="s" />
      <span class="grow"><b class="cut" dir="auto" translate="no">${name}</b>
        <small class="cut">${t("common.memberCount", { count: member_count })}${topic && html` · <bdi>${printable(topic)}</bdi>`}</small></span></a>
    ${joined && html`<span class="soft joined">${t("channels.joined")}</span>`}
    ${!joined && !archived &&
      html`<button class="btn s" aria-label=${t("channels.joinNamed", { name })} onClick=${() => onJoin(conv)}>${t("common.join")}</button>`}</li>`;
}
