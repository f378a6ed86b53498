// Lists, adds and removes custom emoji.
import { html, useEffect, useMemo, useState } from "../ui/view.js";
import { Images } from "../../sdk/messages/images.js";
import { EmojiImage } from "../emoji/images.js";
import { UserError } from "../i18n/error-text.js";
import { t } from "../i18n/translate.js";
import { FormDialog } from "../ui/dialog.js";
import { Field } from "../ui/field.js";
import { action, Card, Checkbox, Command, ErrorNote, ltr, SearchField, table } from "./components.js";
import { Pager, pageSize, usePages } from "./paging.js";

const imageBytesMax = 128 << 10;

/** @param {import("../../sdk/files.js").Files} files @returns {Promise<{name: string, url: string}[]>} */
async function readAll(files) {
  const all = [];
  for (let next = ""; next !== undefined; ) {
    const page = await (await files.request("GET", `/v1/emoji?page=${encodeURIComponent(next)}`)).json();
    all.push(...page.emoji);
    next = page.next;
  }
  return all;
}

function Add({ call, onDone, onClose }) {
  const [file, setFile] = useState(null);
  const [typed, setTyped] = useState(null);
  const [replace, setReplace] = useState(false);
  const name = typed ?? file?.name.replace(/\.\w+$/, "").replace(/[\s.]+/g, "_").toLowerCase() ?? "";
  const explanations = { exists: t("consoleEmoji.nameTaken"), invalid: t("consoleEmoji.rules"), too_large: t("consoleEmoji.limits") };
  const run = async () => {
    if (file.size > imageBytesMax) throw new UserError(explanations.too_large);
    const image = btoa(Array.from(new Uint8Array(await file.arrayBuffer()), (byte) => String.fromCharCode(byte)).join(""));
    await call("POST", "emoji", { name, image, replace }).catch((error) => {
      throw explanations[error.code] && !error.reason ? new UserError(explanations[error.code]) : error;
    });
    onDone();
  };
  return html`<${FormDialog} title=${t("consoleEmoji.add")} button=${t("common.add")} disabled=${!file || !name} run=${run} onClose=${onClose}>
    <${Field} id="image" type="file" label=${t("consoleEmoji.image")} accept="image/jpeg,image/png,image/webp,image/gif"
      onChange=${({ target }) => setFile(target.files[0])} />
    <${Field} id="name" label=${t("common.name")} dir="auto" autocomplete="off" autocapitalize="none" spellcheck="false"
      value=${name} onInput=${({ target }) => setTyped(target.value)} />
    <${Checkbox} label=${t("consoleEmoji.replace")} checked=${replace} onToggle=${setReplace} />
    <${Command}>workspace emoji add FILE</></>`;
}

const Remove = ({ call, name, onDone, onClose }) =>
  html`<${FormDialog} title=${t("consoleEmoji.removeTitle", { name: `:${name}:` })} button=${t("common.remove")} danger onClose=${onClose}
    run=${() => call("POST", "emoji/remove", { name }).then(onDone)}>
    <p>${t("consoleEmoji.removeEffect")}</p><${Command}>workspace emoji remove ${name}</></>`;

/** @param {{cluster: import("./cluster.js").Cluster, ask: (dialog: Function, props?: object) => void}} props */
export function Emoji({ cluster: { access }, ask }) {
  const [text, setText] = useState("");
  const list = useMemo(() => ({ all: null, images: new Images(access.files) }), [access]);
  useEffect(() => () => list.images.close(), [list]);
  const wanted = text.trim().replaceAll(":", "").toLowerCase();
  const pages = usePages(async (cursor) => {
    list.all ??= await readAll(access.files);
    const found = list.all.filter(({ name }) => name.includes(wanted));
    const end = Number(cursor) + pageSize;
    return { emoji: found.slice(Number(cursor), end), next: end < found.length ? String(end) : undefined };
  }, wanted);
  const onDone = () => {
    list.all = null;
    pages.reload();
  };
  const mayChange = access.may("app");
  const remove = ({ name }) =>
    mayChange && action(t("common.remove"), () => ask(Remove, { name, onDone }), "bare", t("consoleEmoji.removeTitle", { name: `:${name}:` }));
  const rows = table(pages.page?.emoji ?? [], [
    [t("common.name"), ({ name }) => ltr(`:${name}:`), "wrap"],
    [t("consoleEmoji.image"), ({ name, url }) => html`<${EmojiImage} images=${list.images} name=${name} url=${url} />`],
    ["", remove, "r acts"],
  ]);
  const none = wanted ? t("common.noResults") : t("consoleEmoji.empty");
  return html`<header class="titled"><h1>${t("consoleEmoji.title")}</h1><span class="grow"></span>
      ${mayChange && action(t("consoleEmoji.add"), () => ask(Add, { onDone }), "")}</header>
    <div class="lookup"><${SearchField} placeholder=${t("common.name")} aria-label=${t("common.search")}
      value=${text} onInput=${(event) => setText(event.target.value)} /></div>
    <${ErrorNote} text=${pages.error} />
    ${pages.page && html`<${Card}>${pages.page.emoji.length ? rows : html`<p class="soft" role="status">${none}</p>`}</>`}
    <${Pager} pages=${pages} />`;
}
