// The dialogs that change the cluster. Each explains its effect, and shows the equivalent command.
import { html, useState } from "../ui/view.js";
import { plural } from "../lib/format.js";
import { FormDialog, InfoDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { Command, size } from "./components.js";
import { answers, groupsOn, replaceable } from "./health.js";

export function Remove({ status, call, node, onClose }) {
  const [typed, setTyped] = useState("");
  const here = groupsOn(node, status);
  const bytes = here.reduce((sum, g) => sum + g.bytes, 0);
  const copies = replaceable(node, status)
    ? `Its replicas of ${plural(here.length, "Raft group")}, ${size(bytes)} in total, are rebuilt on other nodes.`
    : "No other node can take its replicas, so its Raft groups will have one replica fewer. Add a node first if you can.";
  return html`<${FormDialog} title="Remove ${node}?" button="Remove ${node}" danger disabled=${typed !== node} onClose=${onClose}
    run=${() => call("POST", "remove", { node })}>
    <p>${here.length ? copies : "It has no replicas."}</p>
    <p>This can’t be undone, and the name ${node} cannot be used again.</p>
    <${Field} id="word" label="Type ${node} to confirm" autocomplete="off" spellcheck="false" autofocus
      value=${typed} onInput=${(event) => setTyped(event.target.value)} />
    <${Command}>remove ${node}</></>`;
}

export function Transfer({ call, group: { group, leader, replicas }, onClose }) {
  const able = replicas.filter((r) => r.node !== leader && r.voter && answers(r));
  const [to, setTo] = useState(able[0]?.node);
  if (!to) {
    return html`<${InfoDialog} title="No other node can lead Raft group ${group}" button="Close" onClose=${onClose}>
      <p>No other voting replica is reachable.</p></>`;
  }
  return html`<${FormDialog} title=${group ? `Transfer leadership of Raft group ${group}?` : "Transfer leadership of the meta group?"}
    button="Transfer leadership" onClose=${onClose} run=${() => call("POST", "transfer", { group, to })}>
    <p>Messages are delayed by a few milliseconds, and none are lost. The cluster may move the leadership again when it balances leaders.</p>
    <div class="field"><label for="to">New leader</label><select class="input" id="to" value=${to} onChange=${(event) => setTo(event.target.value)}>
      ${able.map((r) => html`<option>${r.node}</option>`)}</select></div>
    <${Command}>transfer ${group} ${to}</></>`;
}

export const Drain = ({ call, node, off, onClose }) =>
  html`<${FormDialog} title=${off ? `Undrain ${node}?` : `Drain ${node}?`} button=${off ? "Undrain" : "Drain"} onClose=${onClose}
    run=${() => call("POST", "drain", { node, off })}>
    <p>${off ? "It accepts new clients again." : "Its clients and leaderships move to other nodes. It keeps its replicas, and can be stopped afterwards."}</p>
    <${Command}>drain ${node}${off && " --off"}</></>`;

export const Upgrade = ({ status, call, level, onClose }) =>
  html`<${FormDialog} title="Finish the upgrade?" button="Finish the upgrade" onClose=${onClose} run=${() => call("POST", "upgrade", { level })}>
    <ul class="brings">${status.upgrade.brings.map((text) => html`<li>${text}</li>`)}</ul>
    <p>This can’t be undone: the nodes can no longer run the older version.</p>
    <${Command}>upgrade --finalize</></>`;
