import { html, useState } from "../ui/view.js";
import { hasProviders } from "../auth/sso.js";
import { t } from "../i18n/translate.js";
import { CreateKey } from "./api-keys.js";
import { action, Card, Choice, ErrorNote, ltr, named, SearchField, table } from "./components.js";
import { dateOf } from "./format.js";
import { channelLinks } from "./guest-channels.js";
import { guestTag } from "./guest-tag.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { UnlinkedReason, unlinkedTag } from "./sso-link.js";
import { Invite, roleOf, signInMethodOf, statusOf, twoFactorOf, UserDetails } from "./user-dialogs.js";

const filters = {
  all: t("consoleUsers.allUsers"),
  active: t("console.active"),
  disabled: t("consoleUsers.disabled"),
  deleted: t("consoleUsers.deleted"),
  admins: t("consoleUsers.admins"),
  bots: t("consoleUsers.bots"),
  guests: t("consoleUsers.guests"),
};

/** @type {[string, (row: any) => unknown, string]} */
const emailColumn = [t("consoleUsers.email"), (u) => ltr(u.email ?? "–"), "lo wrap"];

/** @type {[string, (row: any) => unknown, string]} */
const twoFactorColumn = [t("twoFactor.title"), twoFactorOf, "lo"];

/** @type {[string, (row: {manages?: string[]}) => unknown, string]} */
const managesColumn = [t("consoleUsers.manages"), (u) => channelLinks(u.manages), "lo wrap"];

/** @type {[string, (row: {default_channels?: string[]}) => unknown, string]} */
const defaultsColumn = [t("consoleUsers.inDefaultChannels"), (u) => channelLinks(u.default_channels), "lo wrap"];

export function Users({ cluster: { call, access }, ask }) {
  const [text, setText] = useState("");
  const [filter, setFilter] = useState("all");
  const [q, full] = [text.trim(), access.may()];
  const read = (page) => call("GET", withQuery("users", { q, filter, page, limit: pageSize }));
  const pages = usePages(read, `${filter} ${q}`);
  const { page, reload } = pages;
  const open = (account) => ask(UserDetails, { account, own: account.user === access.session?.user, onDone: reload });
  const openButton = (u) =>
    full
      ? action(t("consoleUsers.manageAction"), () => open(u), "bare", t("consoleUsers.manageLabel", { user: u.user }))
      : action(t("consoleUsers.viewAction"), () => open(u), "bare", t("consoleUsers.viewLabel", { user: u.user }));
  const linkNote = (u) =>
    filter === "unlinked" && u.awaits_sso ? html`<${UnlinkedReason} key=${u.user} call=${call} user=${u.user} />` : unlinkedTag(u);
  const offered = { ...filters, ...(hasProviders && { unlinked: t("consoleLink.unlinked") }) };
  const list = table(page?.users ?? [], [
    [t("consoleUsers.user"), (u) => [named(u.name, u.user, guestTag(u.guest)), linkNote(u)], "wrap"],
    ...(full ? [emailColumn] : []),
    full && filter === "guests" ? managesColumn : [t("console.role"), roleOf, "lo"],
    full && filter === "guests" ? defaultsColumn : [t("consoleUsers.signInMethod"), signInMethodOf, "lo"],
    twoFactorColumn,
    [t("console.created"), (u) => (u.created_ms ? dateOf(u.created_ms) : "–"), "lo"],
    [t("console.status"), statusOf],
    ["", openButton, "r acts"],
  ], (u) => !!(u.disabled || u.deleted));
  const searchable = full ? t("consoleUsers.searchByEmail") : t("consoleUsers.searchByName");
  const none = page?.total ? t("common.noResults") : t("consoleUsers.empty");
  return html`<header class="titled"><h1>${t("consoleUsers.title")}</h1><span class="grow"></span>
      ${full && [action(t("consoleKeys.createBotAction"), () => ask(CreateKey, { onDone: reload }), ""),
        action(t("consoleUsers.inviteAction"), () => ask(Invite), "")]}</header>
    <div class="lookup"><${SearchField} placeholder=${searchable}
        aria-label=${t("consoleUsers.search")} maxlength="200" value=${text} onInput=${(event) => setText(event.target.value)} />
      <${Choice} aria-label=${t("consoleUsers.filter")} options=${offered} value=${filter} onChoose=${setFilter} />
      ${page && html`<span class="soft">${t("consoleUsers.accountCount", { count: page.total })}</span>`}</div>
    <${ErrorNote} text=${pages.error} />
    ${page && html`<${Card}>${page.users.length ? list : html`<p class="soft" role="status">${none}</p>`}</>`}
    <${Pager} pages=${pages} />`;
}
