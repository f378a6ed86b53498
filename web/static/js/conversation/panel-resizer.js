import { html, useLayoutEffect, useRef, useState } from "../ui/view.js";
import { catalog, t } from "../i18n/translate.js";
import { appearance, setAppearance } from "../settings/appearance.js";

// All in pixels.
const standard = 440;
const narrowest = 300;
const keyStep = 32;

/** Leaves room for the list and the conversation. */
const widest = () => Math.max(narrowest, innerWidth - 680);

/** The edge of the thread panel, which changes the panel's width. This device remembers the width. */
export function PanelResizer() {
  const [wanted, setWanted] = useState(() => Number(appearance().threadWidth) || standard);
  const [max, setMax] = useState(widest);
  const grabbed = useRef(); // where the drag began
  const clamp = (pixels) => Math.round(Math.max(narrowest, Math.min(max, pixels)));
  const width = clamp(wanted); // a window that is narrow for a while does not change the choice
  const outward = catalog.dir === "rtl" ? 1 : -1;
  useLayoutEffect(() => {
    const resized = () => setMax(widest());
    addEventListener("resize", resized);
    return () => removeEventListener("resize", resized);
  }, []);
  useLayoutEffect(() => {
    const { style } = document.documentElement;
    style.setProperty("--side", `${width}px`);
    return () => style.removeProperty("--side");
  }, [width]);
  const choose = (pixels) => setWanted(setAppearance({ threadWidth: clamp(pixels) }).threadWidth);
  const events = {
    onPointerDown(event) {
      if (event.button) return;
      event.preventDefault(); // dragging would select text
      event.target.setPointerCapture(event.pointerId);
      grabbed.current = { x: event.clientX, width };
    },
    onPointerMove: ({ clientX }) => grabbed.current && choose(grabbed.current.width + outward * (clientX - grabbed.current.x)),
    onLostPointerCapture: () => (grabbed.current = null),
    onDblClick: () => choose(standard),
    onKeyDown(event) {
      const next = { ArrowLeft: width - outward * keyStep, ArrowRight: width + outward * keyStep, Home: narrowest, End: max }[event.key];
      if (!next || event.altKey) return;
      event.preventDefault();
      choose(next);
    },
  };
  return html`<div class="resizer" role="separator" tabindex="0" aria-orientation="vertical" aria-label=${t("thread.resize")}
    aria-valuemin=${narrowest} aria-valuemax=${max} aria-valuenow=${width} ...${events}></div>`;
}
