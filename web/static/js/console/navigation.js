// The console's pages and the menu that leads to them.
import { html, useState } from "../ui/view.js";
import { t } from "../i18n/translate.js";
import { count } from "../lib/format.js";
import { Icon } from "../ui/icons.js";
import { Calls } from "./calls.js";
import { Channels } from "./channels.js";
import { Conversations } from "./conversations.js";
import { Email } from "./email.js";
import { Emoji } from "./emoji.js";
import { EventsPage } from "./events.js";
import { Files } from "./files.js";
import { Groups } from "./groups.js";
import { Overview } from "./overview.js";
import { Reports } from "./reports.js";
import { SCIMGroups } from "./scim-groups.js";
import { Security } from "./security.js";
import { Traffic } from "./traffic.js";
import { UserGroups } from "./user-groups.js";
import { Users } from "./users.js";
import { Workspace } from "./workspace.js";

/** @typedef {import("./cluster.js").Cluster} Cluster */

const menuIcon = "M3.5 5.5h13M3.5 10h13M3.5 14.5h13";

/** @type {[heading: string, pages: Record<string, [icon: string, title: string, Page: Function]>][]} */
const sections = [
  [t("console.administration"), {
    people: ["users", t("consoleUsers.title"), Users],
    "user-groups": ["at", t("consoleUserGroups.title"), UserGroups],
    channels: ["hash", t("consoleChannels.title"), Channels],
    reports: ["flag", t("consoleReports.title"), Reports],
    scim: ["link", t("consoleScim.title"), SCIMGroups],
  }],
  [t("common.settings"), {
    workspace: ["theme", t("consoleWorkspace.title"), Workspace],
    security: ["lock", t("consoleSecurity.title"), Security],
    emoji: ["smile", t("consoleEmoji.title"), Emoji],
    email: ["at", t("consoleEmail.title"), Email],
    calls: ["call", t("consoleCalls.title"), Calls],
  }],
  [t("console.cluster"), {
    overview: ["grid", t("console.overview"), Overview],
    groups: ["nodes", t("consoleGroups.title"), Groups],
    traffic: ["chart", t("consoleMetrics.title"), Traffic],
    conversations: ["thread", t("consoleConversations.title"), Conversations],
    files: ["file", t("consoleFiles.title"), Files],
    events: ["list", t("consoleEvents.title"), EventsPage],
  }],
];

/** The pages, by the segment of their address that follows /console/. */
export const pages = Object.fromEntries(sections.flatMap(([, entries]) => Object.entries(entries)));

/**
 * Returns the page that /console opens. An administrator who signs in with an account comes to manage people, unless the cluster needs
 * attention. An operator, or someone with a token from a terminal, comes for the cluster.
 * @param {Cluster} cluster
 */
export const homeOf = ({ access, status }) => (access.session && access.may() && status.health === "healthy" ? "people" : "overview");

/**
 * On a phone, a button opens the menu. The children are its footer.
 * @param {{cluster: Cluster, page: string, recommended: number, brand: unknown, children?: unknown}} props
 */
export function Navigation({ cluster: { openReports }, page, recommended, brand, children }) {
  const [open, setOpen] = useState(false);
  const close = (/** @type {any} */ { currentTarget }) => {
    if (open) currentTarget.querySelector(".menu-toggle").focus();
    setOpen(false);
  };
  const badge = (/** @type {string} */ text, /** @type {string} */ label) => html`<span class="badge warnb" aria-label=${label}>${text}</span>`;
  const badges = {
    reports: openReports && badge(openReports, t("moderation.openReports", { number: openReports })),
    overview: recommended > 0 && badge(count(recommended), t("consoleHealth.recommendationCount", { count: recommended })),
  };
  const link = (/** @type {any[]} */ [key, [icon, title]]) =>
    html`<li key=${key}><a href="/console/${key}" aria-current=${key === page ? "page" : null}><${Icon} name=${icon} />${title}${badges[key]}</a></li>`;
  return html`<nav class=${open && "open"} aria-label=${t("console.title")}
    onClick=${(event) => event.target.closest("a") && close(event)} onKeyDown=${(event) => event.key === "Escape" && close(event)}>
    <div class="nav-bar">${brand}
      <button class="btn menu-toggle" aria-expanded=${open} onClick=${() => setOpen(!open)}>
        <${Icon} name=${open ? "close" : menuIcon} />${t("console.menu")}</button></div>
    <ul><li><a href="/"><${Icon} name="back" />${t("console.backToChat")}</a></li></ul>
    ${sections.map(([heading, entries], i) => html`<div class="nav-section"><p id="section-${i}">${heading}</p>
      <ul aria-labelledby="section-${i}">${Object.entries(entries).map(link)}</ul></div>`)}
    <div class="foot">${children}</div></nav>`;
}
