import { html, useState } from "../ui/view.js";
import { plural } from "../lib/format.js";
import { CreateKey } from "./api-keys.js";
import { action, Card, Choice, dateOf, ErrorNote, hasLevel4, named, SearchField, table } from "./components.js";
import { Pager, pageSize, usePages, withQuery } from "./paging.js";
import { Invite, roleOf, signInMethodOf, statusOf, UserDetails } from "./user-dialogs.js";

const filters = { all: "All users", active: "Active", disabled: "Disabled", deleted: "Deleted", admins: "Administrators and operators", bots: "Bots" };

/** @type {[string, (row: any) => unknown, string]} */
const emailColumn = ["Email", (u) => u.email ?? "–", "lo wrap"];

// Below feature level 4, the server can only return all users.
async function searchLocally(call, text, cursor) {
  const { users } = await call("GET", "users");
  const found = users.filter((u) => u.user.toLowerCase().includes(text.toLowerCase())).sort((a, b) => (a.user < b.user ? -1 : 1));
  const end = Number(cursor) + pageSize;
  return { users: found.slice(Number(cursor), end), total: users.length, next: end < found.length ? String(end) : undefined };
}

export function Users({ cluster: { call, status, access }, ask }) {
  const [text, setText] = useState("");
  const [filter, setFilter] = useState("all");
  const [q, indexed, full] = [text.trim(), hasLevel4(status), access.may()];
  const read = (page) => (indexed ? call("GET", withQuery("users", { q, filter, page, limit: pageSize })) : searchLocally(call, q, page));
  const pages = usePages(read, `${filter} ${q}`);
  const { page, reload } = pages;
  const open = (account) => ask(UserDetails, { account, own: account.user === access.session?.user, onDone: reload });
  const list = table(page?.users ?? [], [
    ["User", (u) => named(u.name, u.user), "wrap"],
    ...(full && indexed ? [emailColumn] : []),
    ["Role", roleOf, "lo"],
    ["Sign-in method", signInMethodOf, "lo"],
    ["Created", (u) => (u.created_ms ? dateOf(u.created_ms) : "–"), "lo"],
    ["Status", statusOf],
    ["", (u) => action(full ? "Manage…" : "View…", () => open(u), "bare", full ? `Manage ${u.user}` : `View ${u.user}`), "r acts"],
  ], (u) => !!(u.disabled || u.deleted));
  const none = page?.total ? "No results." : "There are no accounts yet. Users who connect with tokens do not need one.";
  return html`<header class="titled"><h1>Users</h1><span class="grow"></span>
      ${full && [action("Create bot…", () => ask(CreateKey, { onDone: reload }), ""), action("Invite…", () => ask(Invite), "")]}</header>
    <div class="lookup"><${SearchField} placeholder=${indexed ? (full ? "Name, username or email" : "Name or username") : "Username"}
        aria-label="Search users" maxlength="200" value=${text} onInput=${(event) => setText(event.target.value)} />
      ${indexed && html`<${Choice} aria-label="Filter users" options=${filters} value=${filter} onChoose=${setFilter} />`}
      ${page && html`<span class="soft">${plural(page.total, "account")}</span>`}</div>
    <${ErrorNote} text=${pages.error} />
    ${page && html`<${Card}>${page.users.length ? list : html`<p class="soft" role="status">${none}</p>`}</>`}
    <${Pager} pages=${pages} />`;
}
