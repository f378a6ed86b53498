import { html, useEffect, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { FormDialog } from "../ui/dialog.js";
import { action, Card, channelURL, Command, ErrorNote, ltr, named, SearchField, sentences, styled, table } from "./components.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { ChannelField } from "./pickers.js";

const pendingEvery = 1000; // ms

function syncStatus({ pending, banned, over_limit: overLimit, last_owner: lastOwner }) {
  if (pending) return styled("soft", t("consoleScim.syncing"));
  const problems = [
    overLimit && t("consoleScim.overLimit", { count: overLimit }),
    banned && t("consoleScim.banned", { count: banned }),
    lastOwner && t("consoleScim.lastOwner"),
  ].filter(Boolean);
  return problems.length ? styled("warnt", sentences(problems)) : styled("soft", t("consoleScim.upToDate"));
}

export function SCIMGroups({ cluster: { call, access }, ask }) {
  const [text, setText] = useState("");
  const [q, full] = [text.trim(), access.may()];
  const pages = usePages((page) => call("GET", withQuery("scim/groups", { q, page, limit: pageSize })), q);
  const { page, reload } = pages;
  useEffect(() => {
    if (!page?.groups.some((g) => g.mappings.some((m) => m.pending))) return undefined;
    const timer = setTimeout(reload, pendingEvery);
    return () => clearTimeout(timer);
  }, [page]);
  const unmap = (group, conv) => {
    const label = t("consoleScim.unmapLabel", { group: group.name, channel: conv });
    return action(t("consoleScim.unmapAction"), () => ask(Unmap, { group, conv, onDone: reload }), "bare", label);
  };
  const map = (group) =>
    action(t("consoleScim.mapAction"), () => ask(MapGroup, { group, onDone: reload }), "bare", t("consoleScim.mapTitle", { group: group.name }));
  const mapping = (group) => (m) =>
    html`<li>${full ? html`<a href=${channelURL(m.conv)} dir="ltr">${m.conv}</a>` : ltr(m.conv)}${syncStatus(m)}${full && unmap(group, m.conv)}</li>`;
  const list = table(page?.groups ?? [], [
    [t("consoleConversations.group"), (g) => named(g.name, g.provider), "wrap"],
    [t("common.members"), (g) => count(g.members), "lo"],
    [t("consoleChannels.title"), (g) => (g.mappings.length ? html`<ul class="mappings">${g.mappings.map(mapping(g))}</ul>` : "–"), "wrap"],
    ["", (group) => full && map(group), "r"],
  ]);
  const none = q ? t("common.noResults") : t("consoleScim.empty");
  return html`<h1>${t("consoleScim.title")}</h1>
    <p class="soft about">${t("consoleScim.intro")}</p>
    <div class="lookup"><${SearchField} placeholder=${t("consoleScim.searchPlaceholder")} aria-label=${t("consoleScim.search")} maxlength="200" value=${text}
      onInput=${(event) => setText(event.target.value)} /></div>
    <${ErrorNote} text=${pages.error} />
    ${page && html`<${Card}>${page.groups.length ? list : html`<p class="soft" role="status">${none}</p>`}</>`}
    <${Pager} pages=${pages} />`;
}

function MapGroup({ call, group, onDone, onClose }) {
  const [conv, setConv] = useState("");
  return html`<${FormDialog} title=${t("consoleScim.mapTitle", { group: group.name })} button=${t("consoleScim.map")} onClose=${onClose}
    run=${() => call("POST", "scim/map", { group: group.id, conv: conv.trim() }).then(onDone)}>
    <${ChannelField} call=${call} label=${t("consoleChannels.channel")} autofocus value=${conv} onType=${setConv} />
    <p>${t("consoleScim.mapEffect")}</p>
    <${Command}>workspace scim map ${group.id} ${conv.trim() || "CHANNEL"}</></>`;
}

const Unmap = ({ call, group, conv, onDone, onClose }) =>
  html`<${FormDialog} title=${t("consoleScim.unmapTitle", { group: group.name, channel: conv })} button=${t("consoleScim.unmap")} danger onClose=${onClose}
    run=${() => call("POST", "scim/unmap", { group: group.id, conv }).then(onDone)}>
    <p>${t("consoleScim.unmapEffect")}</p>
    <${Command}>workspace scim unmap ${group.id} ${conv}</></>`;
