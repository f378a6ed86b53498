// The chat client: who is signed in, and which address shows what.
import "./i18n/startup.js";
import { html, render, useEffect, useMemo, useRef, useState } from "./ui/view.js";
import { BrowserStorage, createClient, isPrivate, MemoryStorage, Nodes, Session } from "../sdk/index.js";
import { Attachments } from "./attachments/attachment-list.js";
import { Conversation } from "./conversation/conversation.js";
import { Encryption } from "./encryption/loader.js";
import { errorText } from "./i18n/error-text.js";
import { rich, t } from "./i18n/translate.js";
import { clock } from "./lib/format.js";
import { embedded } from "./lib/embedded.js";
import { useChanges } from "./lib/observable.js";
import { scoped } from "./lib/storage.js";
import { forgetTabState } from "./lib/tab-state.js";
import { FirstSteps, ConversationList } from "./list/conversation-list.js";
import { Views } from "./list/views.js";
import { SystemText } from "./messages/system-messages.js";
import { followPush } from "./notifications/push.js";
import { keepPageSoon, showBadge } from "./pwa/installable.js";
import { messageLayout, suggestMessageLayout } from "./settings/appearance.js";
import { keyName } from "./shell/keyboard.js";
import { takeLink } from "./shell/links.js";
import { here, phone, placeOf, usePlace } from "./shell/place.js";
import { useResume } from "./shell/resume.js";
import { Model } from "./state/model.js";
import { Avatar } from "./ui/avatar.js";
import { lazy, loadShared, preloadAll, preloadWhenIdle } from "./ui/lazy.js";
import { useMedia } from "./ui/use-media.js";

const storage = new BrowserStorage();
const memory = new MemoryStorage(); // where the browser stores nothing
const nodes = new Nodes(location.origin);

const ProfileCards = lazy(() => import("./people/profile-cards.js"), "ProfileCards", "idle");
const Background = lazy(() => import("./shell/background.js"), "Background", "idle");
const MainPage = lazy(() => import("./pages/main-page.js"), "MainPage", "idle");
const SignIn = lazy(() => import("./auth/sign-in.js"), "SignIn");
const Restored = lazy(() => import("./shell/restored.js"), "Restored");
const Settings = lazy(() => import("./settings/settings.js"), "Settings");
const linkDialogs = {
  join: lazy(() => import("./invitations/join-dialog.js"), "JoinDialog"),
  unused: lazy(() => import("./auth/unused-link-dialog.js"), "UnusedLinkDialog"),
  verify: lazy(() => import("./auth/verify-dialog.js"), "VerifyDialog"),
};
const panels = {
  files: lazy(() => import("./attachments/optional.js"), "Gallery"),
  info: lazy(() => import("./details/details-panel.js"), "DetailsPanel"),
  history: lazy(() => import("./details/history-panel.js"), "HistoryPanel"),
  pins: lazy(() => import("./details/pins-panel.js"), "PinsPanel"),
  thread: lazy(() => import("./conversation/thread-panel.js"), "ThreadPanel"),
};
const dialogs = {
  browse: lazy(() => import("./channels/browse-dialog.js"), "BrowseDialog"),
  create: lazy(() => import("./list/create-dialog.js"), "CreateDialog"),
  keys: lazy(() => import("./shell/shortcuts-dialog.js"), "ShortcutsDialog"),
  readAll: lazy(() => import("./pages/read-all.js"), "ReadAll", "idle"),
  status: lazy(() => import("./settings/status-dialog.js"), "StatusDialog"),
};
const roomDialogs = {
  date: lazy(() => import("./search/go-to-date.js"), "GoToDate"),
  add: lazy(() => import("./details/details-panel.js"), "AddMembersDialog"),
  invite: lazy(() => import("./invitations/invite-dialog.js"), "InviteDialog"),
};

const viewTitles = { mentions: t("list.filterMentions"), search: t("common.search"), threads: t("list.filterThreads"), unread: t("list.filterUnread") };

const storageOf = (session) => (session.stored ? storage : memory);

async function begin(session, left) {
  SystemText.load().catch(() => {}); // downloads while the client connects, so that it normally arrives before the messages
  const kept = storageOf(session);
  const sealed = async () => (await Encryption.load()).startPrivacy(model);
  const own = scoped(kept, session.user);
  const client = createClient(nodes, { session, storage: kept, cacheStorage: own, storeDecrypted: true, sealed });
  const model = new Model(client, session, nodes, own, left);
  await Promise.all([model.start(placeOf(here()).conv), messageLayout() === "compact" && loadShared().catch(() => {})]); // has its styles
  return model;
}

function Chat({ model, onSignOut }) {
  const { place, page, go, replace, back, closePanel } = usePlace();
  const resuming = useResume(model, place, replace);
  const tabs = useMedia(phone);
  const [over, setOver] = useState(null); // the dialog that is open
  useChanges(model, model.people, model.status);
  useMemo(() => suggestMessageLayout(model.hasChannels), [model.hasChannels]); // before the messages are rendered
  const at = useRef(); // the ways to move through the messages
  const room = place.conv ? model.room(place.conv) : null;
  const tell = (what) => (what === "settings" ? go("/#settings") : setOver(what));
  useEffect(() => followPush(model, go), [model]);
  useEffect(() => model.show(room), [room]);
  useEffect(() => {
    if (model.loaded) nodes.discover().then(() => (nodes.all.length > 1 ? preloadAll() : null));
  }, [model.loaded]);
  useEffect(preloadWhenIdle, []);

  const { name } = model.workspace;
  const title = room ? model.title(room) : viewTitles[place.view] || name || "chatnode";
  const [reminded, setReminded] = useState(false); // a reminder is due, or a scheduled message has failed
  useEffect(() => {
    const whole = (room || place.view) && name ? `${title} · ${name}` : title;
    document.title = (reminded ? "🔔 " : "") + (model.unread ? t("app.titleWithUnread", { unread: model.unread, title: whole }) : whole);
  });
  // Until the list has come, the number that a push has set is the newer one.
  useEffect(() => void (model.loaded && showBadge(model.unread)), [model.loaded, model.unread]);
  const shared = { model, room, place, at, go, tell };
  const background = html`<${Background} ...${shared} closePanel=${closePanel} onReminded=${setReminded} />`;
  if (place.settings)
    return html`${background}<${Settings} model=${model} at=${place.page} go=${go} onSignOut=${onSignOut} onClose=${() => go("/")} />`;

  const panel = room && !room.row.deleted && panels[place.panel];
  const dialog = dialogs[over] ?? (room && roomDialogs[over]);
  const panes = ["app", (room || page) && "inside", panel && "beside", room && page && "split"].filter(Boolean).join(" ");
  return html`${background}<main class=${panes}><h1 class="sr">${title}</h1>
    <${ConversationList} open=${room} view=${page?.view} withViews=${!tabs} ...${shared} />
    ${page && html`<${MainPage} ...${shared} place=${page} onClose=${back} />`}
    ${(room || !page) && html`<${room ? Conversation : NoConversation} key=${room && room.id + room.turn} ...${shared} resuming=${resuming} onClose=${back} />`}
    ${tabs && !room && html`<nav class="tabs" aria-label=${t("list.tabs")}><${Views} model=${model} current=${page?.view} go=${go} tabs /></nav>`}
    ${panel && html`<${panel} key="panel ${room.id} ${room.turn} ${place.of}" ...${shared} onClose=${closePanel} />`}
    ${model.files && html`<${Attachments} part="Overlay" ...${shared} />`}
    ${dialog && html`<${dialog} ...${shared} onClose=${() => setOver(null)} />`}
    <${ProfileCards} ...${shared} /></main>`;
}

function NoConversation({ model, tell, resuming }) {
  const keys = html`<span dir="ltr"><kbd>${keyName("Ctrl")}</kbd> <kbd>K</kbd></span>`;
  const advice =
    model.list().length > 0 || !model.loaded
      ? html`<h2>${t("app.selectConversation")}</h2><p>${rich("app.searchHint", { keys })}</p>`
      : html`<h2>${t("app.startConversation")}</h2><${FirstSteps} model=${model} tell=${tell} />`;
  return html`<section class="talk none" aria-label=${t("app.noConversation")}>
    <div class="void"><${Avatar} room id=${location.host} size="xl" />${!resuming && advice}</div></section>`;
}

// Who signed in before, or by the link that was opened.
async function arrive(link) {
  const saved = () => Session.saved(nodes, storage).catch(() => undefined);
  if (link?.kind === "reset") return {};
  if (link?.kind !== "ticket") return { session: await saved() };
  try {
    const { signInWithTicket } = await import("./auth/ticket.js");
    return { session: await signInWithTicket(nodes, link.value, storage) };
  } catch (error) {
    return { session: await saved(), reason: errorText(error) };
  }
}

function App({ taken }) {
  const [link, setLink] = useState(taken); // until it has been dealt with
  const [model, setModel] = useState(undefined); // null while nobody is signed in
  const [reason, setReason] = useState(null);
  useChanges(model?.status);

  const dropLink = () => {
    history.replaceState({ ...history.state, link: undefined }, "");
    setLink(null);
  };
  const start = async (session, left = link?.original ?? link) => {
    const next = await begin(session, () => end({ keep: false, why: t("app.signedOut") }));
    setReason(null);
    if (!linkDialogs[left?.kind]) dropLink();
    if (left?.kind === "ticket") (await import("./auth/ticket.js").catch(() => null))?.resumeLink();
    setModel(next);
  };
  const end = ({ keep, why = "" }) => {
    setReason(why || null);
    showBadge(0);
    forgetTabState();
    setModel((now) => {
      now?.close({ keep });
      return null;
    });
  };
  const signOut = () => {
    end({ keep: false });
    return [storage, memory];
  };
  useEffect(() => {
    document.documentElement.style.setProperty("--clock", clock(new Date(2000, 0, 1, 12)).length);
    arrive(link).then(({ session, reason: why }) => {
      setReason(why);
      const unused = why || ["invite", "refused"].includes(link?.kind) ? { kind: "unused", original: link, reason: why } : link;
      nodes.discover();
      if (!session) return setModel(null);
      setLink(unused);
      return start(session, unused);
    });
  }, []);
  useEffect(() => model && keepPageSoon(model), [model]);
  const ended = model?.status.now === "unauthenticated";
  useEffect(() => {
    if (!ended) return;
    end({ keep: true, why: t("app.sessionExpired") });
  }, [ended]);

  if (model === undefined || ended) return null;
  if (model === null)
    return html`<${SignIn} nodes=${nodes} storage=${storage} onSession=${start} reason=${reason} link=${link?.original ?? link} onClose=${() => {}} />`;
  if (model.restored) return html`<${Restored} model=${model} storage=${storageOf(model.session)} onClose=${() => start(model.session)} />`;
  return html`<${Chat} model=${model} onSignOut=${signOut} />
    ${link && html`<${linkDialogs[link.kind]} model=${model} nodes=${nodes} link=${link} onClose=${dropLink} />`}`;
}

if (isPrivate(placeOf(here()).conv)) Encryption.load().catch(() => {}); // after a failure, its first use retries
render(html`<${embedded ? lazy(() => import("./embed/frame.js"), "Frame", "never") : App} taken=${takeLink()} />`, document.body);
