// Describes rendered Markdown as text, for comparisons in tests.

/** Returns the elements and texts of a tree, without lazily loaded components and the wrappers of blocks. */
export const parts = (tree) =>
  [tree].flat(Infinity).filter((it) => it && typeof it.type !== "function").flatMap((it) => (it.type === "div" ? parts(it.kids) : it));

/** Returns elements as tag⟨content⟩. The tag of a numbered list item includes its number. */
export const outline = (tree) => parts(tree).map((it) => (it.type ? `${it.type}${it.props.value ?? ""}⟨${outline(it.kids)}⟩` : it)).join("");
