// The dialog in which users browse, search and join public channels.
import { html, useState } from "../ui/view.js";
import { plural } from "../lib/format.js";
import { CreateDialog } from "../list/create-dialog.js";
import { printable } from "../people/names.js";
import { addressOf } from "../shell/links.js";
import { Avatar } from "../ui/avatar.js";
import { Dialog } from "../ui/dialog.js";
import { Icon } from "../ui/icons.js";
import { join, queryMax, useChannels } from "./directory.js";

const pageSize = 30;

/** @param {{model: import("../state/model.js").Model, go: (address: string) => void, onClose: () => void}} props */
export function BrowseDialog({ model, go, onClose }) {
  const [text, setText] = useState("");
  const [failure, setFailure] = useState(null);
  const [creating, setCreating] = useState(false);
  const { channels, waiting, partial, error, more, retry } = useChannels(model, text.trim(), pageSize);
  if (creating) return html`<${CreateDialog} model=${model} go=${go} onClose=${onClose} publicChannel />`;
  const open = (conv) => {
    onClose();
    go(addressOf(conv));
  };
  const joinAndOpen = (conv) => join(model, conv).then(() => open(conv), ({ message }) => setFailure(message));
  const problem = error ?? (partial && "Some channels may be missing, because part of the server is unavailable.");
  const empty = text.trim() ? "No channel matches your search." : "There are no public channels yet.";
  return html`<${Dialog} label="Browse channels" onClose=${onClose}><div class="dlg browse"><h2>Browse channels</h2>
    <label class="seek"><${Icon} name="search" s />
      <input type="search" placeholder="Search channels" aria-label="Search channels" maxlength=${queryMax} autofocus
        value=${text} onInput=${(event) => setText(event.target.value)} /></label>
    <div class="scroll" aria-busy=${waiting}>
      <ul role="list">${channels.map((channel) => html`<${ChannelRow} key=${channel.conv} channel=${channel} onOpen=${open} onJoin=${joinAndOpen} />`)}</ul>
      <p class="soft" role="status">${!channels.length && !waiting && !error && empty}</p>
      ${more && html`<button class="btn bare" onClick=${more}>Show more</button>`}
    </div>
    ${problem && html`<p class="note bad" role="alert"><${Icon} name="alert" /><span class="grow">${problem}</span>
      <button class="btn s" onClick=${retry}>Try again</button></p>`}
    ${failure && html`<p class="note bad" role="alert"><${Icon} name="alert" />${failure}</p>`}
    <div class="row"><button class="btn" onClick=${() => setCreating(true)}>Create channel</button>
      <button class="btn main" onClick=${onClose}>Done</button></div></div><//>`;
}

/** @param {{channel: import("../../sdk/index.js").ListedChannel, onOpen: (conv: string) => void, onJoin: (conv: string) => void}} props */
function ChannelRow({ channel: { conv, title, topic, member_count, joined }, onOpen, onJoin }) {
  const name = printable(title || conv);
  const preview = (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    onOpen(conv);
  };
  return html`<li><a class="rowb" href=${addressOf(conv)} onClick=${preview}><${Avatar} id=${conv} room size="s" />
      <span class="grow"><b class="cut" dir="auto" translate="no">${name}</b>
        <small class="cut">${plural(member_count, "member")}${topic && html` · <bdi>${printable(topic)}</bdi>`}</small></span></a>
    ${joined && html`<span class="soft joined">Joined</span>`}
    ${!joined && html`<button class="btn s" aria-label="Join ${name}" onClick=${() => onJoin(conv)}>Join</button>`}</li>`;
}
