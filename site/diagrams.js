// Draws Mermaid diagrams as inline SVG during the build, so that no page loads a renderer and a faulty diagram fails the build.
import { flowchart } from "@mermaid-js/diagram-flowchart";
import mermaid from "@mermaid-js/mermaid-base";

// Each kind of diagram is a package of its own. Install and register another to use it.
await mermaid.registerPlugins([flowchart]);

// This theme takes all of its colors from CSS variables, which theme/site.css sets for light and dark.
const theme = "classic";
await mermaid.preload({ themes: [theme] });

// Mermaid's default spacing would make most diagrams too wide for a phone.
mermaid.initialize({
  theme,
  flowchart: { nodeSpacing: 20, rankSpacing: 36, padding: 10, minNodeWidth: 0, wrappingWidth: 240 },
});

/**
 * Returns the HTML of a diagram, or throws an error that says what to correct.
 * @param {string} source
 */
export function drawDiagram(source) {
  const { svg, width, warnings } = mermaid.renderSync(source);
  if (warnings.length > 0) throw new Error(warnings[0].message);
  if (!svg.includes("<title") || !svg.includes("<desc")) throw new Error("add accTitle and accDescr, for readers who cannot see it");
  // The link check does not see these URLs, and an image could come from another host.
  if (/<(a|image) /.test(svg)) throw new Error("move its links and images into the text");
  return `<figure class="diagram" style="--width: ${width}px" data-pagefind-ignore>${svg}</figure>\n`;
}
