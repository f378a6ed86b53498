// The operator's console: what is wrong, what to do about it, and the numbers behind it.
import "../i18n/startup.js";
import { html, render, useEffect, useLayoutEffect, useState } from "../ui/view.js";
import { Providers, SignInError, signInMethods } from "../auth/sso.js";
import { useChanges } from "../lib/observable.js";
import "../settings/appearance.js";
import { takeLink } from "../shell/links.js";
import "../ui/extra-icons.js";
import { Field } from "../ui/field.js";
import { Icon } from "../ui/icons.js";
import { leave, nodes, savedAccess, signIn, useTicket, useToken } from "./auth.js";
import { Channels } from "./channels.js";
import { Cluster } from "./cluster.js";
import { action, secondOf } from "./components.js";
import { Conversations } from "./conversations.js";
import { EventsPage, sentence } from "./events.js";
import { Files } from "./files.js";
import { Groups } from "./groups.js";
import { recommendations, verdict } from "./health.js";
import { Node } from "./node.js";
import { Overview } from "./overview.js";
import { Reports } from "./reports.js";
import { SCIMGroups } from "./scim-groups.js";
import { Traffic } from "./traffic.js";
import { Users } from "./users.js";

const icon = new URL("../../icon.svg", import.meta.url).href;
const filesLevel = 3;
const pages = {
  "": ["grid", "Overview", Overview],
  groups: ["nodes", "Raft groups", Groups],
  traffic: ["chart", "Traffic", Traffic],
  people: ["users", "Users", Users],
  channels: ["hash", "Channels", Channels],
  scim: ["link", "SCIM groups", SCIMGroups],
  conversations: ["thread", "Conversations", Conversations],
  reports: ["flag", "Reports", Reports],
  files: ["file", "Files", Files],
  events: ["list", "Events", EventsPage],
};

const here = () => location.pathname;

// Links within the console change the page without loading it anew.
function followLinks(go) {
  const onClick = (event) => {
    const link = event.target.closest?.("a[href^='/console']");
    if (!link || event.defaultPrevented || event.button || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    if (link.pathname !== here()) history.pushState(null, "", link.pathname);
    go(here());
    scrollTo(0, 0);
  };
  const onMove = () => go(here());
  addEventListener("click", onClick);
  addEventListener("popstate", onMove);
  return () => {
    removeEventListener("click", onClick);
    removeEventListener("popstate", onMove);
  };
}

const Source = ({ cluster: { status, answered, silent } }) =>
  silent
    ? html`<p class="live badt" role="status"><i></i><span>No answer from ${status.from} since ${secondOf(answered)}</span></p>`
    : html`<p class="live soft"><i></i><span>Live from ${status.from}</span></p>`;

// Where else to ask when the page cannot move by itself, as behind a proxy.
function Elsewhere({ cluster: { status, answered, failed } }) {
  const others = status.nodes.filter((n) => n.node !== status.from && n.reachable);
  const link = (n) => html`<a class="btn s" href="${location.protocol}//${n.client}/console">Open on ${n.node}</a>`;
  return html`<section class="note bad" role="alert"><p><b>${status.from} has not answered since ${secondOf(answered)}.</b> This is
    what it said last. ${failed.retry ? "Asking again." : failed.message}</p><div class="row">${others.slice(0, 3).map(link)}</div></section>`;
}

function ViewOnly({ cluster: { status, access }, onLeave }) {
  const back = status.health !== "down" && !access.session;
  const text = back ? "The majority is back. Sign in again for everything else." : "Users, events and changes need a majority, or a token.";
  return html`<section class="note warn" role="status"><p><b>View only.</b> ${text} ${back && action("Sign in", () => onLeave(), "")}</p></section>`;
}

function Console({ cluster, onLeave }) {
  const [address, go] = useState(here);
  const [dialog, setDialog] = useState(null);
  useChanges(cluster);
  useLayoutEffect(() => followLinks(go), []); // before a link can be clicked
  const { status, silent, failed, call } = cluster;
  const ended = failed?.code === "unauthenticated" || failed?.code === "forbidden";
  useEffect(() => void (ended && onLeave("Your session has expired.")), [ended]);
  const [, , page = "", id = ""] = address.split("/");
  const things = status ? recommendations(cluster, Date.now()).length : 0;
  const [, title, Page] = page === "nodes" ? ["", decodeURIComponent(id), Node] : (pages[page] ?? pages[""]);
  const state = silent ? "No answer" : status && `${verdict(status).short}${things ? ` (${things})` : ""}`;
  useEffect(() => {
    document.title = state ? `${state} · ${title}` : "Console";
  });
  const ask = (Dialog, props) => setDialog({ Dialog, props });
  const keepsFiles = status?.groups.some(({ level }) => level >= filesLevel);
  const entries = Object.entries(pages).filter(([key]) => key !== "files" || keepsFiles).map(([key, [icon, text]]) =>
    html`<li><a href="/console${key && `/${key}`}" aria-current=${key === page ? "page" : null}><${Icon} name=${icon} />${text}
      ${key === "" && things > 0 && html`<span class="badge warnb" aria-label="${things} to do">${things}</span>`}</a></li>`);
  const content = status
    ? html`${silent && html`<${Elsewhere} cluster=${cluster} />`}
      ${cluster.access.viewOnly && html`<${ViewOnly} cluster=${cluster} onLeave=${onLeave} />`}
      <${Page} cluster=${cluster} id=${decodeURIComponent(id)} ask=${ask} />`
    : html`<p class="soft" role="status">${failed ? `The cluster does not answer: ${failed.message}.` : "Asking the nodes…"}</p>`;
  return html`<div class="con"><nav aria-label="Console"><a class="brand" href="/console"><img src=${icon} alt="" width="28" height="28" />
      <span><b>Console</b><small class="soft">${new URL(nodes.current).host}</small></span></a><ul>${entries}</ul>
      <div class="foot">${status && html`<${Source} cluster=${cluster} />`}
        ${cluster.access.roles && html`<p class="live soft">Role: ${cluster.access.roles.join(", ")}</p>`}
        ${action("Leave the console", () => onLeave())}</div></nav>
    <main class=${silent && "old"}>${content}</main>
    ${dialog && html`<${dialog.Dialog} ...${dialog.props} status=${status} call=${call} may=${cluster.access.may} ask=${ask}
      onClose=${() => setDialog(null)} />`}</div>`;
}

const refusals = {
  timeout: "No node that knows this account answers. Use a token.",
  unauthenticated: "Incorrect username or password.",
  forbidden: "This user is not an administrator.",
  rate_limited: "Too many attempts. Wait a minute.",
};

const arrived = takeLink();

function Door({ onOpen, reason }) {
  const [byToken, setByToken] = useState(false);
  const [error, setError] = useState(reason);
  const [busy, setBusy] = useState(false);
  const submit = async (event) => {
    event.preventDefault();
    setError(null);
    const { token, user, password } = event.target.elements;
    setBusy(true);
    try {
      onOpen(await (byToken ? useToken(token.value.trim()) : signIn(user.value.trim(), password.value)));
    } catch (failure) {
      setBusy(false);
      const wrongToken = byToken && failure.code === "unauthenticated";
      setError(wrongToken ? "Invalid token." : (refusals[failure.code] ?? `${sentence(failure.message)}.`));
    }
  };
  const field = byToken
    ? html`<${Field} key="token" id="token" label="Token" autocomplete="off" spellcheck="false" required autofocus error=${error}
        hint="chatnode token USER --admin prints one." />`
    : html`<${Field} key="user" id="user" label="Username" autocomplete="username" autocapitalize="none" spellcheck="false" required autofocus />
      <${Field} key="password" id="password" label="Password" type="password" autocomplete="current-password" required error=${error}
        hint="Forgot your password? Ask another administrator for a reset link, or run chatnode user reset on a node." />`;
  return html`<main class="enter"><form class="card" onSubmit=${submit}><img src=${icon} alt="" width="40" height="40" /><h1>Console</h1>
    <p class="soft">For administrators of ${location.host}. You stay signed in as long as this tab is open.</p>
    ${arrived?.kind === "refused" && html`<${SignInError} value=${arrived.value} />`}${!byToken && html`<${Providers} />`}
    ${byToken || signInMethods.passwords
      ? html`${field}<button class="btn main" disabled=${busy}>${busy ? "Asking the nodes…" : "Open the console"}</button>`
      : error && html`<p class="note bad" role="alert">${error}</p>`}
    <button type="button" class="btn bare" onClick=${() => {
      setError(null);
      setByToken(!byToken);
    }}>${byToken ? `Sign in with ${signInMethods.passwords ? "a password" : "your account"}` : "Use a token"}</button></form></main>`;
}

function App() {
  const [cluster, setCluster] = useState(undefined); // null while nobody may look
  const [reason, setReason] = useState(null);
  const open = (access) => setCluster(access && new Cluster(access));
  const refused = (failure) => {
    setReason(failure.code === "forbidden" ? refusals.forbidden : `${sentence(failure.message)}.`);
    setCluster(null);
  };
  useEffect(() => void (arrived?.kind === "ticket" ? useTicket(arrived.value) : savedAccess()).then(open, refused), []);
  const onLeave = async (why) => {
    setReason(why);
    cluster.close();
    await leave();
    setCluster(null);
  };
  if (cluster === undefined) return html`<main><p class="soft" role="status">Asking the nodes…</p></main>`;
  return cluster ? html`<${Console} cluster=${cluster} onLeave=${onLeave} />` : html`<${Door} onOpen=${open} reason=${reason} />`;
}

render(html`<${App} />`, document.body);
