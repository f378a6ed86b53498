// Computes the edits that the formatting shortcuts make to the text of a message.

/**
 * The range from `from` to `to` is replaced with `text`, and the range `select` of the resulting message is then selected.
 * @typedef {{from: number, to: number, text: string, select: [number, number]}} Edit
 */

/** Excludes whitespace from both ends of a selection, because a double click often selects the space after a word. */
function trimSelection(/** @type {string} */ text, /** @type {number} */ from, /** @type {number} */ to) {
  const selected = text.slice(from, to);
  const start = from + selected.length - selected.trimStart().length;
  return [start, start + selected.trim().length];
}

/**
 * Surrounds the selection with a marker such as `**`, or removes the marker if the selection already has it.
 * @param {string} text
 * @param {number} start
 * @param {number} end
 * @param {string} marker
 * @returns {Edit}
 */
export function toggleMarker(text, start, end, marker) {
  const multiline = text.slice(start, end).trim().includes("\n");
  if (multiline && marker === "`") return codeBlock(text, start, end);
  const [from, to] = trimSelection(text, start, end);
  const selected = text.slice(from, to);
  const size = marker.length;
  if (text.slice(0, from).endsWith(marker) && text.startsWith(marker, to) && !multiline)
    return { from: from - size, to: to + size, text: selected, select: [from - size, to - size] };
  // Emphasis cannot span lines, so each line is formatted separately.
  const isMarked = (/** @type {string} */ line) => line.length > 2 * size && line.startsWith(marker) && line.endsWith(marker);
  const line = /\S(?:.*\S)?/g;
  const remove = selected.match(line)?.every(isMarked);
  if (!remove && !multiline) return { from, to, text: marker + selected + marker, select: [from + size, to + size] };
  const result = selected.replace(line, (words) => (remove ? words.slice(size, -size) : marker + words + marker));
  return { from, to, text: result, select: [from, from + result.length] };
}

/** @param {string} text @param {number} from @param {number} to @returns {Edit} */
function codeBlock(text, from, to) {
  const code = text.slice(from, to);
  const fence = code.includes("```") ? "````" : "```";
  return { from, to, text: `${fence}\n${code}\n${fence}`, select: [from + fence.length + 1, to + fence.length + 1] };
}

/**
 * Turns the selection into the label of a link, and selects a placeholder for the URL so that pasting replaces it.
 * @param {string} text
 * @param {number} start
 * @param {number} end
 * @returns {Edit}
 */
export function insertLink(text, start, end) {
  const [from, to] = trimSelection(text, start, end);
  const label = `[${text.slice(from, to)}](`;
  const placeholder = "https://";
  return { from, to, text: `${label}${placeholder})`, select: [from + label.length, from + label.length + placeholder.length] };
}
