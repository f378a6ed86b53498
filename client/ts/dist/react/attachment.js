"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { createContext, useCallback, useContext, useEffect, useRef, useState } from "react";
import { formatBytes } from "../media/file-size.js";
import { boxOf, formatDuration, isVisual, kindOf } from "../media/kinds.js";
import { cleanName } from "../media/prepare.js";
import { attachmentsOf } from "../media/uploads.js";
import { useComponents } from "./config.js";
import { Icon } from "./icon-button.js";
import { lazyPart } from "./lazy.js";
import { Link } from "./message-text.js";
import { useChat } from "./provider.js";
import { useFeature, useFormat } from "./settings.js";
import { failureText, usePhoto, useSave } from "./use-media.js";
/** The placeholder is optional, so its code loads on demand and a failure is ignored. */
const paintPlaceholder = (canvas, hash) => import("../media/thumbhash.js").then(({ paintBlur }) => paintBlur(canvas, hash), () => { });
const photoPixels = 280; // the longer side
/** The photos and videos of the message, between which the viewer moves. */
const Album = /* @__PURE__ */ createContext([]);
/** Shows photos and videos on the whole screen. Its code is loaded on demand. */
export const PhotoViewer = /* @__PURE__ */ lazyPart(async () => (await import("./viewer.js")).PhotoViewer);
/** Plays a voice note or an audio file. Its code is loaded on demand. */
export const VoicePlayer = /* @__PURE__ */ lazyPart(async () => (await import("./voice-player.js")).VoicePlayer);
/** All attachments of a stored or unsent message. */
export function Attachments({ conv, message }) {
    const { Attachment: File = Attachment } = useComponents();
    const files = attachmentsOf(useChat(), message);
    const album = files.filter(({ attachment }) => isVisual(attachment));
    if (!files.length)
        return null;
    return (_jsx("div", { className: "chatnode-attachments", "data-album": album.length > 1 ? (album.length % 2 ? "odd" : "even") : undefined, children: _jsx(Album.Provider, { value: album, children: files.map((file, i) => _jsx(File, { conv: conv, ...file }, `${i} ${files.length}`)) }) }));
}
/** A photo, video, voice note, file or link to an external file. External files are never loaded automatically, because that would reveal the reader. */
export function Attachment({ conv, attachment, source, upload }) {
    const { VoicePlayer: Player = VoicePlayer } = useComponents();
    if (!attachment.file && !source)
        return _jsx("p", { className: "chatnode-file", children: _jsx(Link, { href: attachment.url ?? "", children: _jsx("bdi", { children: cleanName(attachment.name) }) }) });
    const props = { conv, source, upload, attachment: attachment.file ? attachment : { ...attachment, file: "unsent" } };
    const kind = kindOf(props.attachment);
    if (kind === "photo" || kind === "video")
        return _jsx(Photo, { ...props });
    return _jsxs(_Fragment, { children: [kind !== "voice" && _jsx(FileRow, { ...props }), kind !== "file" && _jsx("div", { className: "chatnode-player", children: _jsx(Player, { ...props }) })] });
}
function FileRow({ conv, ...file }) {
    const format = useFormat();
    const { save, busy = false, failure } = useSave(conv, file);
    const { size } = file.attachment;
    const name = cleanName(file.attachment.name); // bidirectional controls could make "gpj.exe" read as "exe.jpg"
    return (_jsxs(_Fragment, { children: [_jsxs("button", { type: "button", className: "chatnode-file", title: format.text("download", { name }), "aria-busy": busy, onClick: save, children: [_jsx(Icon, { icon: "download" }), _jsxs("span", { children: [_jsx("bdi", { children: name }), " ", size !== undefined && _jsx("small", { children: _jsx("bdi", { children: formatBytes(size, format.locale) }) })] })] }), failure && _jsx("p", { className: "chatnode-error", role: "alert", children: failureText(format, failure) })] }));
}
/** A thumbnail in a box of its final size, so that nothing moves when it arrives. It is loaded once it is on the screen. */
function Photo({ conv, ...file }) {
    const { attachment } = file;
    const { name, alt, blur, duration_ms } = attachment;
    const { PhotoViewer: Viewer = PhotoViewer } = useComponents();
    const [format, viewable, album] = [useFormat(), useFeature("photoViewer"), useContext(Album)];
    const button = useRef(null);
    const [seen, setSeen] = useState(!!file.source || !!file.upload);
    const [open, setOpen] = useState(false);
    const { url, failure } = usePhoto(conv, file, { enabled: seen });
    const saving = useSave(conv, file);
    const paint = useCallback((canvas) => void (canvas && paintPlaceholder(canvas, blur)), [blur]);
    useEffect(() => {
        if (seen || !globalThis.IntersectionObserver)
            return setSeen(true);
        const near = { root: button.current.closest(".chatnode-scroller"), rootMargin: "600px" };
        const observer = new IntersectionObserver((entries) => entries.some((entry) => entry.isIntersecting) && setSeen(true), near);
        observer.observe(button.current);
        return () => observer.disconnect();
    }, [seen]);
    if (failure === "unreadable")
        return _jsx(FileRow, { conv: conv, ...file });
    const video = kindOf(attachment) === "video";
    const label = video ? format.text("videoLabel", { alt: alt || name }) : alt || name;
    const index = album.findIndex((other) => other.attachment.file === attachment.file && other.source === file.source);
    return (_jsxs(_Fragment, { children: [_jsxs("button", { ref: button, type: "button", className: "chatnode-photo", style: boxOf(attachment, photoPixels), "aria-busy": saving.busy, "aria-haspopup": viewable ? "dialog" : undefined, title: viewable ? undefined : format.text("download", { name }), onClick: viewable ? () => setOpen(true) : saving.save, children: [url && _jsx("img", { src: url, alt: label, draggable: false }), !url && !failure && (blur ? _jsx("canvas", { ref: paint, role: "img", "aria-label": label }) : _jsx("bdi", { children: cleanName(name) })), failure && failureText(format, failure), video && _jsxs("span", { className: "chatnode-duration", dir: "ltr", children: [_jsx(Icon, { icon: "play" }), !!duration_ms && formatDuration(duration_ms)] })] }), saving.failure && _jsx("p", { className: "chatnode-error", role: "alert", children: failureText(format, saving.failure) }), open && _jsx(Viewer, { conv: conv, files: index < 0 ? [file] : album, index: Math.max(0, index), onClose: () => setOpen(false) })] }));
}
