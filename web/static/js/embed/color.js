// Derives the frame's palette from the site's color, which may be too light or too dark for text.
const contrastMin = 5.2; // WCAG AA, with a margin for the other backgrounds

/** @param {number[]} a @param {number[]} b @param {number} share of b */
const mix = (a, b, share) => a.map((channel, i) => Math.round(channel + (b[i] - channel) * share));

/** @param {number[]} channels */
function luminance(channels) {
  const [red, green, blue] = channels.map((channel) => channel / 255).map((c) => (c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

/** @param {number[]} a @param {number[]} b */
const contrast = (a, b) => (Math.max(luminance(a), luminance(b)) + 0.05) / (Math.min(luminance(a), luminance(b)) + 0.05);

/** @param {{color?: string, theme?: string}} options `color` is "red,green,blue" */
export function applyColor({ color = "", theme }) {
  const fill = color.split(",").map(Number);
  if (fill.length !== 3 || fill.some((channel) => !(channel >= 0 && channel <= 255))) return;
  const white = [255, 255, 255];
  const black = [0, 0, 0];
  const dark = theme === "dark" || (theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches);
  const mine = mix(dark ? [33, 40, 53] : white, fill, dark ? 0.15 : 0.18); // for text, the most difficult background
  let accent = fill;
  for (let step = 1; step <= 20 && contrast(accent, mine) < contrastMin; step++) accent = mix(fill, dark ? white : black, step / 20);
  const colors = { fill, "on-fill": contrast(fill, white) >= contrast(fill, black) ? white : black, mine, cobalt: accent };
  for (const [name, channels] of Object.entries(colors)) document.documentElement.style.setProperty(`--${name}`, `rgb(${channels})`);
}
