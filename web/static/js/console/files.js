import { html, useEffect, useState } from "../ui/view.js";
import { count } from "../lib/format.js";
import { Card, facts, nodeURL, size, styled, table } from "./components.js";
import { daysLeft, groupsOn } from "./health.js";

const readEvery = 30_000; // ms; each read walks through the rows of all files

const largest = (title, name, rows) =>
  html`<${Card} title=${title}>${table(rows, [
    [name, (row) => row.user ?? row.conv],
    ["Files", (row) => count(row.files), "r"],
    ["Size", (row) => size(row.bytes), "r"],
  ])}</>`;

function nodes({ status, series }) {
  const ifUp = (show) => (n) => (n.reachable ? show(n) : "–");
  const room = ({ node }) => {
    const days = daysLeft(node, series[24]);
    return Number.isFinite(days) ? styled(days < 14 && "warnt", count(Math.round(days))) : "–";
  };
  return table(status.nodes, [
    ["Node", (n) => html`<a href=${nodeURL(n.node)}>${n.node}</a>`],
    ["Files of its Raft groups", (n) => size(groupsOn(n.node, status).reduce((sum, g) => sum + (g.file_bytes ?? 0), 0)), "r"],
    ["To fetch", ifUp((n) => styled(n.files_missing > 0 && "warnt", count(n.files_missing ?? 0))), "r"],
    ["Lost", ifUp((n) => styled(n.files_lost > 0 && "badt", count(n.files_lost ?? 0))), "r"],
    ["Free", ifUp((n) => styled(n.disk_full && "warnt", size(n.free_bytes))), "r lo"],
    ["Days until full", ifUp(room), "r lo"],
  ], (n) => !n.reachable);
}

export function Files({ cluster }) {
  const [usage, setUsage] = useState(null);
  const [error, setError] = useState(null);
  useEffect(() => {
    const read = () => cluster.call("GET", "files").then(setUsage).then(() => setError(null), setError);
    const timer = setInterval(read, readEvery);
    read();
    return () => clearInterval(timer);
  }, []);
  return html`<h1>Files</h1><p class="soft about">What uploaded files take. Operators never see here what a file is called.</p>
    ${error && html`<p class="note bad" role="alert">${error.message}</p>`}
    ${usage?.partial && html`<p class="note warn" role="status">Some Raft groups did not respond, so their files are not counted.</p>`}
    <div class="pair"><${Card} title="Nodes">${nodes(cluster)}</>
      ${usage && html`<${Card} title="In messages">${facts({ Files: count(usage.files), "Size of one replica": size(usage.bytes) })}</>`}</div>
    ${usage?.files > 0 && html`<div class="pair">${largest("Top users by storage", "User", usage.users)}
      ${largest("Top conversations by storage", "Conversation", usage.conversations)}</div>`}`;
}
