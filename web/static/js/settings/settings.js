// Settings use the same two panes as conversations, so they work on a phone without a layout of
// their own.
import { html, useEffect, useState } from "../ui/view.js";
import { isOpaque } from "../../sdk/names.js";
import { PictureEditor } from "../attachments/optional.js";
import { signInMethods } from "../auth/sso.js";
import { Encryption } from "../encryption/loader.js";
import { errorText } from "../i18n/error-text.js";
import { LanguagePicker } from "../i18n/language-picker.js";
import { rich, t } from "../i18n/translate.js";
import { dateAndTime } from "../lib/date-time.js";
import { useChanges } from "../lib/observable.js";
import { sidebarSettings } from "../list/sidebar-settings.js";
import { withRecentSignIn } from "../two-factor/changes.js";
import { OwnFactors } from "../two-factor/own-factors.js";
import { Avatar } from "../ui/avatar.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { newPassword, oldPassword, useForm } from "../ui/form.js";
import { IconButton } from "../ui/icon-button.js";
import { Icon } from "../ui/icons.js";
import { Addresses } from "./addresses.js";
import { appearance, messageLayout, setAppearance } from "./appearance.js";
import { BlockedUsers } from "./blocked.js";
import { Availability } from "./availability.js";
import { Discoverability } from "./discoverability.js";
import { Form } from "./form.js";
import { NotificationSettings } from "./notifications.js";
import { OwnWebhooks } from "./own-webhooks.js";
import { signOut } from "./sign-out.js";
import { SSOLink } from "./sso-link.js";

/** @type {Record<string, [icon: string, title: string, Page: Function]>} */
const pages = {
  profile: ["user", t("settings.profile"), Profile],
  status: ["smile", t("settings.availability"), Availability],
  notifications: ["bell", t("common.notifications"), NotificationSettings],
  blocked: ["ban", t("settings.blockedUsers"), BlockedUsers],
  devices: ["laptop", t("settings.devices"), Devices],
  email: ["at", t("address.label"), Addresses],
  password: ["lock", t("common.password"), Password],
  security: ["key", t("twoFactor.title"), TwoFactor],
  sso: ["link", t("ssoLink.title"), SSOLink],
  look: ["theme", t("settings.appearance"), Look],
};

export function Settings({ model, at, go, onSignOut }) {
  useChanges(model.people);
  const [out, setOut] = useState(false);
  const wide = matchMedia("(min-width: 760px)").matches;
  const letIn = at === "letin"; // the QR code of a new device leads here
  const open = letIn ? "devices" : pages[at] ? at : wide ? "profile" : null;
  const name = model.people.name(model.me);
  const [, title, Page] = pages[open] ?? [];
  const sso = signInMethods.passwords && signInMethods.providers.length > 0;
  const offered = { sso, password: signInMethods.passwords, email: !!model.has("email") };
  const link = (key) =>
    html`<li><a class="rowb" href="/#settings/${key}" aria-current=${key === open ? "page" : null} onClick=${follow}>
      <${Icon} name=${pages[key][0]} />${pages[key][1]}</a></li>`;
  const follow = (event) => {
    event.preventDefault();
    go(`/${event.currentTarget.hash}`);
  };
  const page = html`<header class="bar">
    <${IconButton} class="tool back" icon="back" label=${t("common.back")} onClick=${() => go("/#settings")} /><h2>${title}</h2></header>
    <div class="scroll"><div class="col"><${Page} key=${at} model=${model} letIn=${letIn} /></div></div>`;
  return html`<main class=${open ? "app inside" : "app"}><h1 class="sr">${t("common.settings")}</h1>
    <nav class="list" aria-label=${t("common.settings")}>
      <header class="bar"><${IconButton} icon="back" label=${t("conversation.back")} onClick=${() => go("/")} />
        <h2 class="grow">${t("common.settings")}</h2></header>
      <div class="profile"><${Avatar} id=${model.me} name=${name} />
        <span class="grow"><b dir="auto" translate="no">${name}</b><small translate="no">${model.people.handle(model.me)}</small></span></div>
      <ul class="rows">${Object.keys(pages).filter((key) => offered[key] ?? true).map(link)}</ul>
      <ul class="rows last"><li><button class="rowb" onClick=${() => setOut(true)}><${Icon} name="exit" />${t("common.signOut")}</button></li></ul></nav>
    <section class="talk page" aria-label=${title ?? t("common.settings")}>${open && page}</section>
    ${out && html`<${SignOut} model=${model} onSignOut=${onSignOut} onClose=${() => setOut(false)} />`}</main>`;
}

function SignOut({ model, onSignOut, onClose }) {
  const unsent = model.client.outbox().length;
  const isPrepared = async () => !!(model.privacy ?? (await model.storage.get("private/prepared").catch(() => false)));
  const [prepared, setPrepared] = useState(!!model.privacy);
  const [stay, setStay] = useState(false); // whether this device stays linked
  useChanges(model);
  useEffect(() => void isPrepared().then(setPrepared), []);
  const run = async () => {
    // What opens private conversations lies in a storage of its own.
    if (!stay && (await isPrepared())) await model.client.sealed().then((sealed) => sealed.signOut(model.me)).catch(() => {});
    await signOut(model, onSignOut);
  };
  const text = unsent ? t("settings.signOutUnsent", { count: unsent }) : t("settings.signOutWarning");
  return html`<${FormDialog} title=${t("settings.signOutTitle")} button=${t("common.signOut")} danger=${unsent > 0} run=${run} onClose=${onClose}>
    <p>${text}</p>
    ${prepared && !model.privacy?.sealed && !model.privacy?.obstacle && html`<p>${t("encryption.signOutNeedsDevice")}</p>`}
    ${prepared && html`<${Encryption} part="SignOutAdvice" model=${model} stay=${stay} onStay=${setStay} />`}<//>`;
}

function Profile({ model }) {
  const [stored, setStored] = useState(null); // until it has come
  const [, bind, reset, typed] = useForm(stored);
  const read = () => model.session.http("GET", "/v1/profile");
  useEffect(() => void read().then(setStored, () => {}), []); // who saves reads again
  const save = async () => {
    const now = await read(); // another device may have changed the other fields
    const { name = "", about = "" } = { ...now, ...typed };
    const saved = await model.session.http("PUT", "/v1/profile", { name: name.trim(), about: about.trim(), avatar: now.avatar });
    model.people.set(model.me, { name: "", about: "", ...saved, address: stored?.address }); // the service may have cleaned the name
    setStored(saved);
    reset();
    return t("settings.saved");
  };
  return html`${model.files && html`<div class="own-picture"><${Avatar} id=${model.me} name=${model.people.name(model.me)} size="xl" />
      <${PictureEditor} model=${model} /></div>`}
    <${Form} button=${t("common.save")} run=${save}>
    <${Field} ...${bind("name")} label=${t("auth.yourName")} maxlength="60" autocomplete="name" dir="auto"
      hint=${isOpaque(model.me) ? t("settings.nameHint") : t("settings.nameHintWithUsername", { user: model.me })} />
    <${Field} ...${bind("about")} label=${t("settings.about")} maxlength="200" dir="auto" /></${Form}>
    <${Discoverability} model=${model} />`;
}

function Devices({ model, letIn }) {
  useChanges(model);
  const [devices, setDevices] = useState([]);
  const [failure, setFailure] = useState(null);
  const failed = (error) => void (error.code === "not_found" || setFailure(errorText(error))); // that one is signed out already
  const ask = (method, path = "") => model.session.http(method, `/v1/sessions${path}`).catch(failed);
  const load = async () => setDevices((await ask("GET"))?.sessions ?? devices);
  useEffect(() => void load(), []);
  const end = async (list) => {
    setFailure(null);
    for (const { device } of list) await ask("DELETE", `/${encodeURIComponent(device)}`);
    load();
  };
  const others = devices.filter((device) => !device.current);
  const sorted = [...devices].sort((a, b) => b.current - a.current || b.renewed_ms - a.renewed_ms);
  const card = ({ device, device_name: name, opened_ms: opened, address, current }) => html`<li key=${device}>
    <${Icon} name=${/Android|iPhone/.test(name) ? "phone" : "laptop"} />
    <span class="grow"><b dir="auto" translate="no">${name || device}</b><small>${t("settings.signedInOn", { date: dateAndTime(opened) })}</small>
      ${address && html`<small>${t("settings.signedInFrom", { address })}</small>`}</span>
    ${current
      ? html`<span class="tag">${t("settings.thisDevice")}</span>`
      : html`<button class="btn s" onClick=${() => end([{ device }])}>${t("common.signOut")}</button>`}</li>`;
  return html`<p class="soft">${t("settings.devicesHint")}</p>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}
    <ul class="cards">${sorted.map(card)}</ul>
    ${others.length > 1 && html`<p><button class="btn bad" onClick=${() => end(others)}>${t("settings.signOutOthers")}</button></p>`}
    ${(model.has("private") || model.privacy) && html`<${Encryption} part="PrivateDevices" model=${model} letIn=${letIn} />`}`;
}

function TwoFactor({ model }) {
  return html`<${OwnFactors} session=${model.session} />`;
}

function Password({ model }) {
  useChanges(model);
  const [form, bind, clear] = useForm({});
  const [first, setFirst] = useState(null); // whether the user came by a link and has none yet; null until that is known
  const [elsewhere, setElsewhere] = useState(false);
  const [revoke, setRevoke] = useState(false);
  const [revoked, setRevoked] = useState(false);
  const learn = ({ set, allowed = true }) => (allowed ? setFirst(!set) : setElsewhere(true));
  useEffect(() => void model.session.http("GET", "/v1/password").then(learn, () => setFirst(false)), []);
  const save = async () => {
    await withRecentSignIn(model.session, () => model.session.http("POST", "/v1/password", { ...form, revoke_webhooks: revoke || undefined }));
    setRevoked(revoked || revoke);
    clear();
    setFirst(false);
    if (first) return t("settings.passwordSaved");
    return revoke ? t("settings.passwordChanged") : t("settings.passwordChangedKeepingWebhooks");
  };
  if (elsewhere) return html`<p class="soft">${t("settings.passwordManaged")}</p>`;
  if (first === null) return null;
  return html`<${Form} button=${first ? t("settings.setPassword") : t("settings.changePassword")} run=${save}>
    <input type="hidden" autocomplete="username" value=${model.me} />
    ${first
      ? html`<p>${rich("settings.noPassword", { user: html`<b dir="ltr" translate="no">${model.me}</b>` })}</p>`
      : html`<${Field} ...${bind("password")} id="old" label=${t("settings.currentPassword")} ...${oldPassword} />`}
    <${Field} ...${bind("new_password")} id="new" label=${t("auth.newPassword")} ...${newPassword} />
    ${!first && !revoked && html`<${OwnWebhooks} model=${model} revoke=${revoke} onToggle=${setRevoke} />`}</${Form}>`;
}

const messageLayouts = { rows: t("settings.messagesRows"), bubbles: t("settings.messagesBubbles"), compact: t("settings.densityCompact") };

function Look({ model }) {
  useChanges(model);
  const [now, setNow] = useState(appearance());
  const layout = model.layout;
  const { failure } = sidebarSettings(model);
  const line = (title, current, options, onPick, hint) => {
    const choice = ([value, text]) => html`<button aria-pressed=${current === value} onClick=${() => onPick(value)}>${text}</button>`;
    return html`<div class="set"><span class="grow">${title}${hint && html`<small>${hint}</small>`}</span>
      <div class="seg" role="group" aria-label=${title}>${Object.entries(options).map(choice)}</div></div>`;
  };
  const local = (title, name, options) => line(title, now[name], options, (value) => setNow(setAppearance({ [name]: value })));
  const setLayout = (value) => sidebarSettings(model).change({ layout: value });
  return html`<div class="cards">
    ${local(t("settings.theme"), "theme", { system: t("settings.themeSystem"), light: t("settings.themeLight"), dark: t("settings.themeDark") })}
    ${line(t("settings.messages"), messageLayout(), messageLayouts, (messages) => setNow(setAppearance({ messages })))}
    ${line(t("settings.layout"), layout, { list: t("settings.layoutList"), sidebar: t("settings.layoutSidebar") }, setLayout, t("settings.layoutHint"))}
    ${layout === "list" && local(t("settings.chatList"), "density", { normal: t("settings.densityNormal"), compact: t("settings.densityCompact") })}</div>
    ${failure && html`<p class="note bad" role="alert">${failure}</p>`}
    <div class="cards form"><${LanguagePicker} /></div>`;
}
