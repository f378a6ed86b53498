import { html, pure } from "./view.js";

// 20 × 20, drawn with a stroke of 1.6. extra-icons.js adds those that the first load does without.
export const paths = {
  search: "M9 15A6 6 0 1 0 9 3a6 6 0 0 0 0 12zM13.5 13.5 17 17",
  hash: "M4 7.5h13M3 12.5h13M8.5 3l-2 14M13.5 3l-2 14",
  compose: "M10 4H5.5A1.5 1.5 0 0 0 4 5.5v9A1.5 1.5 0 0 0 5.5 16h9a1.5 1.5 0 0 0 1.5-1.5V10M8.5 11.5 16 4",
  back: "M12 4 6 10l6 6",
  panel:
    "M4.5 4h11A1.5 1.5 0 0 1 17 5.5v9a1.5 1.5 0 0 1-1.5 1.5h-11A1.5 1.5 0 0 1 3 14.5v-9A1.5 1.5 0 0 1 4.5 4zM12 4v12",
  more: "M4.5 10h.01M10 10h.01M15.5 10h.01",
  send: "M10 16V4M4.5 9.5 10 4l5.5 5.5",
  smile: "M10 17a7 7 0 1 0 0-14 7 7 0 0 0 0 14zM7 11.5c1.3 2 4.7 2 6 0M7.5 8h.01M12.5 8h.01",
  bookmark: "M6 3.5h8v13l-4-3-4 3z",
  thread: "M4 4h12v8.5H9.5L6 16v-3.5H4zM7 7h6M7 9.5h3.5",
  pin: "M7 3.5h6M8 3.5V9l-2.5 2.5h9L12 9V3.5M10 11.5V17",
  edit: "M4 16l.8-3.6L13 4.2l2.8 2.8-8.2 8.2zM11.5 5.7l2.8 2.8",
  star: "M10 3l2.2 4.5 4.8.7-3.5 3.4.8 4.9-4.3-2.3-4.3 2.3.8-4.9L3 8.2l4.8-.7z",
  mute: "M4.5 13.5h9M6 13.5V9a4 4 0 0 1 5.5-3.7M14 9.5v4h1.5M8.5 16h3M3.5 3.5l13 13",
  check: "M4.5 10.5 8.5 14.5 16 6",
  at: "M13 10a3 3 0 1 1-6 0 3 3 0 0 1 6 0zm0 0v1.2a2 2 0 0 0 4 0V10a7 7 0 1 0-2.8 5.6",
  clip: "M16 9.5l-5.8 5.8a3.6 3.6 0 0 1-5.1-5.1l6-6a2.4 2.4 0 0 1 3.4 3.4l-5.9 5.9a1.2 1.2 0 0 1-1.7-1.7l5.3-5.3",
  lock: "M5.5 9h9v7h-9zM7.5 9V6.5a2.5 2.5 0 0 1 5 0V9",
  call: "M4 3.5h3l1.2 3.7-1.7 1.4a9 9 0 0 0 4.9 4.9l1.4-1.7 3.7 1.2v3c-7.5 1-13.5-5-12.5-12.5z",
  file: "M5.5 3h6L15 6.5V17H5.5zM11 3v4h4",
};

// The icons that point in the reading direction.
const directional = /^(back|panel|reply|forward|thread|exit|list|sound|channel)$/;

// `name` is a key of `paths`, or the path itself. `flip` mirrors the icon in right-to-left layouts.
export const Icon = pure(({ name, s, label, flip = directional.test(name) }) =>
  html`<svg class="ic${s ? " s" : ""}${flip ? " flip" : ""}" viewBox="0 0 20 20" role=${label && "img"} aria-label=${label} aria-hidden=${!label}>
    <path d=${paths[name] ?? name} /></svg>`);
