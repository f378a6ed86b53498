// How pictures, films and sounds get their bytes: see FileStore.
import { useEffect, useRef, useState } from "../ui/view.js";
import { filePath } from "../../sdk/files.js";
import { isPrivate } from "../../sdk/index.js";
import { t } from "../i18n/translate.js";
import { useChanges } from "../lib/observable.js";
import { kindOf } from "./describe.js";

/** @import { SealedAttachment as Attachment } from "../../sdk/sealed/index.js" */
/** @import { FileStore } from "./store.js" */

// Limits for an original that is displayed in the conversation. A larger one is downloaded only when the user opens it.
const inlineBytesMax = 3e6;
export const inlinePixelsMax = 40e6;
const smallBytesMax = 300e3; // not much more than a thumbnail
const longRatio = 8; // the thumbnail of a longer image is too narrow to fill its box

const retryAfter = 2000; // ms, doubled each time
const retryAfterMax = 60_000;

/**
 * The path of a file. In a private conversation it only names the copy in memory, and has all that decides its bytes: another message
 * that names the same upload must not put its picture in this one's place.
 * @param {string} conv @param {Attachment} file
 */
export const pathOf = (conv, { file = "", sha256, key, sealed_preview: small }) =>
  filePath(conv, file) + (isPrivate(conv) ? `#${sha256} ${key} ${small?.sha256} ${small?.key}` : "");

/** @param {Attachment} file */
const fitsInline = (file) => kindOf(file) === "photo" && (file.size ?? 0) <= inlineBytesMax && (file.width ?? 0) * (file.height ?? 0) <= inlinePixelsMax;

/** Returns the path of a file's thumbnail, or of a small original that has none. @param {string} conv @param {Attachment} file */
export function previewPath(conv, file) {
  if (file.preview) return `${pathOf(conv, file)}/preview`;
  return fitsInline(file) ? pathOf(conv, file) : null;
}

/**
 * Returns the path of the image to display in a conversation. That is the original if a thumbnail would lose animation, transparency or
 * too much detail.
 * @param {string} conv @param {Attachment} file
 */
export function inlinePath(conv, file) {
  const { type = "", size = 0, width = 1, height = 1 } = file;
  const mayMove = !matchMedia("(prefers-reduced-motion: reduce)").matches;
  if (type === "image/gif" && !mayMove && !file.preview) return null;
  const needsOriginal = /^image\/(gif|png|webp)$/.test(type) && mayMove && (type === "image/gif" || size <= smallBytesMax);
  const isLong = /^image\/(jpeg|png)$/.test(type) && Math.max(width / height, height / width) > longRatio;
  return fitsInline(file) && (needsOriginal || isLong) ? pathOf(conv, file) : previewPath(conv, file);
}

/** Explains why a file cannot be displayed or downloaded. @param {string} code an error code, "oversized" or "unreadable" */
export function unavailableText(code) {
  if (code === "expired") return t("attachments.expired");
  if (code === "corrupt") return t("attachments.corrupt");
  if (code === "oversized") return t("attachments.oversized");
  if (code === "unreadable") return t("attachments.unsupported");
  return ["not_found", "forbidden"].includes(code) ? t("attachments.unavailable") : t("attachments.unreachable");
}

/**
 * The address for an img, and its handlers of errors. `lost` is a code once it is certain that the picture will not come.
 * @param {FileStore} store
 * @param {string | null} path
 * @param {string} [conv] and the attachment, which a picture of a private conversation needs to be opened
 * @param {Attachment} [file]
 */
export function useSource(store, path, conv, file) {
  const sealed = conv && file && isPrivate(conv) ? { conv, file } : undefined;
  const [, draw] = useState(null);
  const state = useRef({});
  if (state.current.path !== path) state.current = { path, url: null, lost: null, fetched: false, tries: 0 };
  const now = state.current;
  const set = (changes) => {
    Object.assign(now, changes);
    draw({});
  };
  useChanges(store);
  if (path && !now.tries) now.url ??= store.copyOf(path) ?? (store.direct && !sealed ? path : null);
  const needed = path && !now.url && !now.lost && store.cookie !== undefined;
  useEffect(() => {
    if (!needed) return;
    const ask = () =>
      store.fetchCopy(path, sealed).then(
        (url) => set({ url, fetched: true }),
        (error) => set(error.retry === false ? { lost: error.code } : { tries: now.tries + 1 }),
      );
    const timer = setTimeout(ask, now.tries > 1 ? Math.min(retryAfterMax, retryAfter * 2 ** (now.tries - 2)) : 0);
    const off = store.model.client.on("state", ({ phase }) => phase === "online" && now.tries > 1 && set({ tries: 1 }));
    return () => {
      clearTimeout(timer);
      off();
    };
  }, [path, needed, now.tries]);
  // An element does not say what went wrong, so the page asks by itself.
  const onError = () => set(now.fetched && store.copyOf(now.path) === now.url ? { url: null, lost: "unreadable" } : { url: null, tries: now.tries + 1 });
  return { url: now.url, lost: now.lost, onError, onOversized: () => set({ url: null, lost: "oversized" }) };
}

/** What plays in a private conversation is loaded whole first: only its hash shows that it is the one that was sent. */
function useOpened(store, conv, file, start, setLost) {
  const held = useRef({ ended: new AbortController(), url: "", loading: false }).current;
  useEffect(() => () => (held.ended.abort(), URL.revokeObjectURL(held.url)), []);
  return async (time) => {
    if (held.loading) return;
    held.loading = true;
    try {
      // Safari plays nothing without its type. No other type may pass: a browser could make a page of it.
      const [type = ""] = file.type?.match(/^(audio|video)\/[\w.-]+(?=;|$)/) ?? [];
      held.url ||= URL.createObjectURL(new Blob([await store.open(conv, file, held.ended.signal)], { type: type || "video/mp4" }));
      start(held.url, time);
    } catch (error) {
      setLost(error.code);
    }
    held.loading = false;
  };
}

/**
 * Plays a film or a sound in the element `ref`. If its node dies or its link ends, it goes on from there by a new link.
 * @param {FileStore} store
 * @param {string} conv
 * @param {Attachment} file
 */
export function usePlayer(store, conv, file) {
  const ref = useRef();
  const [lost, setLost] = useState(null);
  const linkedAt = useRef(-1); // the position at which the last link was asked for
  const start = (src, time) => {
    const player = ref.current;
    if (!player) return;
    player.src = src;
    player.currentTime = time;
    player.play().catch(() => {}); // an error comes as an event, too
  };
  const byLink = (time) => {
    linkedAt.current = time;
    store.sdk.link(conv, { file: file.file }).then((link) => start(link, time), (error) => setLost(error.code));
  };
  const fromMemory = useOpened(store, conv, file, start, setLost);
  const play = (time = ref.current.currentTime) => {
    setLost(null);
    if (ref.current.src && !ref.current.error) ref.current.play().catch(() => {});
    else if (isPrivate(conv)) fromMemory(time);
    else if (store.direct) start(filePath(conv, file.file ?? ""), time);
    else byLink(time);
  };
  const onError = () => {
    if (isPrivate(conv)) return setLost("unreadable");
    const time = ref.current.currentTime;
    if (time !== linkedAt.current) return byLink(time);
    linkedAt.current = -1;
    store.sdk.request("HEAD", filePath(conv, file.file ?? "")).then(() => setLost("unreadable"), (error) => setLost(error.code));
  };
  return { ref, lost, play, onError };
}
