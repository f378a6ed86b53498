// The frame of the pages for people who are not signed in. The tiles are the mark of this cluster: decoration, and no proof of anything.
import { html, useEffect, useState } from "../ui/view.js";
import { LanguagePicker } from "../i18n/language-picker.js";
import { appearance } from "../settings/appearance.js";
import { loadWorkspace } from "../shell/workspace.js";
import { quarter } from "../ui/identicon.js";

const across = 8; // tiles of the pattern, which is mirrored twice

/** What the node has written into the head of the page. @param {string} name */
export const fact = (name) => document.querySelector(`meta[name="${name}"]`)?.getAttribute("content") ?? "";

function Wall() {
  const cells = [...fact("mark")].map((digit, i) => {
    const { d, turn } = quarter(parseInt(digit, 16));
    return html`<path d=${d} transform="translate(${(i % across) * 10} ${Math.floor(i / across) * 10})${turn}" />`;
  });
  const mirrors = ["1 0 0 1 0 0", "-1 0 0 1 160 0", "1 0 0 -1 0 160", "-1 0 0 -1 160 160"];
  return html`<svg class="wall" aria-hidden="true"><defs>
    <pattern id="w" width="160" height="160" patternUnits="userSpaceOnUse" patternTransform="scale(4.4)">
      ${mirrors.map((matrix) => html`<g transform="matrix(${matrix})">${cells}</g>`)}
    </pattern></defs><rect width="100%" height="100%" fill="url(#w)" /></svg>`;
}
const wall = html`<${Wall} />`; // one object, so that typing does not draw it again

function Brand() {
  const [{ name, logo }, setWorkspace] = useState(appearance().workspace);
  useEffect(() => void loadWorkspace().then(setWorkspace), []);
  useEffect(() => void (document.title = name || "chatnode"), [name]);
  return !!(name || logo) && html`<p class="workspace">${logo && html`<img class="logo" src=${logo} alt="" />`}<bdi translate="no">${name}</bdi></p>`;
}

/** @param {{inviting?: boolean, onSubmit?: (event: Event) => void, children: unknown}} props */
export const AuthLayout = ({ inviting, onSubmit, children }) =>
  html`<div class=${inviting ? "door inviting" : "door"}>${wall}<main>
    <form onSubmit=${onSubmit}><${Brand} />${children}<${LanguagePicker} /></form></main></div>`;

/** @param {{title: string}} props */
export const Heading = ({ title }) => html`<h1>${title}</h1><p class="soft"><bdi dir="ltr" translate="no">${location.host}</bdi></p>`;
