"use client";
import { Fragment as _Fragment, jsx as _jsx, jsxs as _jsxs } from "react/jsx-runtime";
import { useEffect, useLayoutEffect, useRef, useState } from "react";
import { kindOf } from "../media/kinds.js";
import { pauseOthers } from "../media/playback.js";
import { cleanName } from "../media/prepare.js";
import { useModal } from "./dialog.js";
import { IconButton } from "./icon-button.js";
import { useFormat } from "./settings.js";
import { failureText, usePhoto, useSave } from "./use-media.js";
import { usePlayback } from "./use-playback.js";
const swipePixels = 80;
/** The viewer is rendered inside a message, which must not react to its events. */
const contain = (event) => event.stopPropagation();
export function PhotoViewer({ conv, files, index, onClose }) {
    const format = useFormat();
    const modal = useModal(onClose);
    const [position, setPosition] = useState(index);
    const [zoomed, setZoomed] = useState(false);
    const touched = useRef(undefined);
    const at = position % files.length;
    const file = files[at];
    const name = cleanName(file.attachment.name);
    const video = kindOf(file.attachment) === "video";
    const { save, busy, failure } = useSave(conv, file);
    const move = (step) => {
        setPosition(at + step + files.length);
        setZoomed(false);
    };
    const moveRight = (step) => move(getComputedStyle(modal.ref.current).direction === "rtl" ? -step : step);
    useEffect(() => {
        const dialog = modal.ref.current;
        if (!dialog.contains(document.activeElement))
            dialog.querySelector("[data-autofocus]").focus(); // the focused element was replaced
    }, [at, modal.ref]);
    const onKeyDown = (event) => {
        contain(event);
        modal.onKeyDown(event);
        const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
        if (step && !zoomed && !(event.target instanceof HTMLVideoElement))
            moveRight(step);
    };
    const onTouchStart = ({ touches }) => {
        const pinched = touches.length > 1 || (visualViewport?.scale ?? 1) > 1;
        touched.current = pinched || zoomed || video ? undefined : { clientX: touches[0].clientX, clientY: touches[0].clientY };
    };
    const onTouchEnd = ({ changedTouches: { 0: touch } }) => {
        if (!touched.current || !touch)
            return;
        const [x, y] = [touch.clientX - touched.current.clientX, touch.clientY - touched.current.clientY];
        if (Math.abs(x) > Math.max(swipePixels, Math.abs(y)))
            moveRight(-Math.sign(x));
        else if (y > swipePixels)
            onClose();
    };
    return (_jsxs("dialog", { ...modal, className: "chatnode chatnode-viewer", "data-chatnode-theme": "dark", "aria-label": format.text("photoViewer"), onKeyDown: onKeyDown, onTouchStart: onTouchStart, onTouchEnd: onTouchEnd, onContextMenu: contain, onPointerDown: contain, onClick: contain, children: [_jsxs("div", { className: "chatnode-header", children: [_jsx("h2", { className: "chatnode-reset", children: _jsx("bdi", { children: name }) }), !video && _jsx(IconButton, { icon: "search", label: format.text(zoomed ? "zoomOut" : "zoomIn"), onClick: () => setZoomed(!zoomed) }), _jsx(IconButton, { icon: "download", label: format.text("download", { name }), "aria-busy": busy, onClick: save }), _jsx(IconButton, { icon: "close", label: format.text("close"), "data-autofocus": true, onClick: onClose })] }), video ? _jsx(Video, { conv: conv, file: file }, at) : _jsx(Original, { conv: conv, file: file, zoomed: zoomed, onZoom: () => setZoomed(!zoomed) }, at), failure && _jsx("p", { className: "chatnode-error", role: "alert", children: failureText(format, failure) }), file.attachment.alt && _jsx("p", { className: "chatnode-reset", dir: "auto", children: file.attachment.alt }), files.length > 1 && (_jsxs("div", { className: "chatnode-pager", children: [_jsx(IconButton, { icon: "back", className: "chatnode-icon", label: format.text("previousPhoto"), onClick: () => move(-1) }), _jsx("span", { role: "status", children: format.text("mediaPosition", { position: at + 1, total: files.length }) }), _jsx(IconButton, { icon: "next", label: format.text("nextPhoto"), onClick: () => move(1) })] }))] }));
}
/** A photo. Its thumbnail stands in until the original has loaded. */
function Original({ conv, file, zoomed, onZoom }) {
    const format = useFormat();
    const stage = useRef(null);
    const thumbnail = usePhoto(conv, file);
    const { url = thumbnail.url, failure } = usePhoto(conv, file, { original: true });
    useLayoutEffect(() => {
        const element = stage.current;
        element.scrollTo((element.scrollWidth - element.clientWidth) / 2, (element.scrollHeight - element.clientHeight) / 2);
        if (zoomed)
            element.focus(); // so that the arrow keys pan
    }, [zoomed]);
    return (_jsxs(_Fragment, { children: [_jsxs("div", { ref: stage, className: "chatnode-stage", dir: "ltr", "data-zoomed": zoomed || undefined, tabIndex: zoomed ? 0 : -1, onClick: onZoom, children: [url && _jsx("img", { src: url, alt: file.attachment.alt || file.attachment.name, draggable: false }), !url && !failure && _jsx("p", { className: "chatnode-notice", children: format.text("loading") })] }), failure && _jsx("p", { className: "chatnode-error", role: "alert", children: failureText(format, failure) })] }));
}
function Video({ conv, file }) {
    const format = useFormat();
    const video = useRef(null);
    const { url } = usePhoto(conv, file);
    const { playback, local, failure } = usePlayback(conv, file);
    const ready = !file.source || !!local;
    useEffect(() => void (ready && playback.play(video.current)), [playback, ready]);
    return (_jsxs(_Fragment, { children: [_jsx("div", { className: "chatnode-stage", children: _jsx("video", { ref: video, src: local, poster: url, crossOrigin: "anonymous", controls: true, playsInline: true, "aria-label": file.attachment.alt || file.attachment.name, onPlay: ({ target }) => pauseOthers(target, ".chatnode audio"), onError: ({ currentTarget }) => playback.recover(currentTarget) }) }), failure && _jsx("p", { className: "chatnode-error", role: "alert", children: failureText(format, failure) })] }));
}
