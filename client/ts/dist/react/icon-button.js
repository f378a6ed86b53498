import { jsx as _jsx } from "react/jsx-runtime";
// The released declaration of `paths` may gain only optional properties, so new icons belong here.
const addedPaths = {
    block: "M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14zM5 5l10 10",
    poll: "M4 5.5h8M4 10h12M4 14.5h5",
};
const paths = {
    ...addedPaths,
    archive: "M3 4h14v3.5H3zM4.5 7.5V16h11V7.5M8 10.5h4",
    at: "M13 10a3 3 0 1 1-6 0 3 3 0 0 1 6 0zm0 0v1.2a2 2 0 0 0 4 0V10a7 7 0 1 0-2.8 5.6",
    attach: "M10 4v12M4 10h12",
    back: "M12 4 6 10l6 6",
    bell: "M4.5 13.5h11L14 11.5V9a4 4 0 1 0-8 0v2.5zM8.5 16h3",
    check: "M4.5 10.5 8.5 14.5 16 6",
    close: "M5 5l10 10M15 5 5 15",
    compose: "M10 4H5.5A1.5 1.5 0 0 0 4 5.5v9A1.5 1.5 0 0 0 5.5 16h9a1.5 1.5 0 0 0 1.5-1.5V10M8.5 11.5 16 4",
    copy: "M7 7h9v9H7zM4 13V4h9",
    crown: "M4.5 15 3 6.5l4 3 3-5 3 5 4-3-1.5 8.5z",
    download: "M10 3.5V13M6 9l4 4 4-4M4 16.5h12",
    edit: "M4 16l.8-3.6L13 4.2l2.8 2.8-8.2 8.2zM11.5 5.7l2.8 2.8",
    exit: "M8 4H4.5v12H8M12 6.5 15.5 10 12 13.5M15 10H8",
    file: "M5.5 3h6L15 6.5V17H5.5zM11 3v4h4",
    flag: "M5 17V4h10l-2.5 3.5L15 11H5",
    link: "M8 12l4-4M9 6l1.5-1.5a3.5 3.5 0 0 1 5 5L14 11M11 14l-1.5 1.5a3.5 3.5 0 0 1-5-5L6 9",
    lock: "M5.5 9h9v7h-9zM7.5 9V6.5a2.5 2.5 0 0 1 5 0V9",
    mic: "M7.5 5.5a2.5 2.5 0 0 1 5 0v4a2.5 2.5 0 0 1-5 0zM5 9.5a5 5 0 0 0 10 0M10 14.5V17",
    more: "M4 10a.5.5 0 1 0 0-.01M9.5 10a.5.5 0 1 0 0-.01M15 10a.5.5 0 1 0 0-.01",
    mute: "M4.5 13.5h9M6 13.5V9a4 4 0 0 1 5.5-3.7M14 9.5v4h1.5M8.5 16h3M3.5 3.5l13 13",
    next: "M8 4l6 6-6 6",
    pause: "M7 4.5v11M13 4.5v11",
    pin: "M7 3.5h6M8 3.5V9l-2.5 2.5h9L12 9V3.5M10 11.5V17",
    play: "M6.5 4v12L16 10z",
    reply: "M7.5 5 3.5 9l4 4M4 9h7a5 5 0 0 1 5 5v1",
    search: "M9 15A6 6 0 1 0 9 3a6 6 0 0 0 0 12zM13.5 13.5 17 17",
    send: "M10 16V4M4.5 9.5 10 4l5.5 5.5",
    smile: "M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14zM7 11.5c1.3 2 4.7 2 6 0M7.5 8h.01M12.5 8h.01",
    stop: "M5.5 5.5h9v9h-9z",
    thread: "M4 4h12v8.5H9.5L6 16v-3.5H4zM7 7h6M7 9.5h3.5",
    trash: "M4 6h12M8 6V4h4v2M5.5 6l.7 10h7.6l.7-10M8.5 9v4M11.5 9v4",
    users: "M7.5 10a2.6 2.6 0 1 0 0-5.2 2.6 2.6 0 0 0 0 5.2zM2.5 16c.4-2.6 2.4-4 5-4s4.6 1.4 5 4M12.5 5a2.6 2.6 0 0 1 0 5M14.5 12.3c1.7.6 2.7 1.9 3 3.7",
};
const directional = ["back", "next", "reply", "thread", "exit", "poll"];
/** An icon. Screen readers skip it unless it has a label. */
export function Icon({ icon, label }) {
    const meaning = label ? { role: "img", "aria-label": label } : { "aria-hidden": true };
    return (_jsx("svg", { className: "chatnode-svg", viewBox: "0 0 20 20", "data-directional": directional.includes(icon) || undefined, ...meaning, children: _jsx("path", { d: paths[icon] }) }));
}
/** A button that shows only an icon. */
export function IconButton({ icon, label, ...button }) {
    return _jsx("button", { type: "button", className: `chatnode-icon chatnode-${icon}`, "aria-label": label, title: label, ...button, children: _jsx(Icon, { icon: icon }) });
}
