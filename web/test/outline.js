// Describes rendered Markdown as text, for comparisons in tests.

/** Returns the elements and texts of a tree, without the wrappers of blocks, and as it is before lazily loaded components arrive. */
export const parts = (tree) =>
  [tree].flat(Infinity).map((it) => (typeof it?.type === "function" ? it.props.fallback : it)).filter(Boolean)
    .flatMap((it) => (it.type === "div" ? parts(it.kids) : it));

/** Returns elements as tag⟨content⟩. The tag of a numbered list item includes its number. */
export const outline = (tree) => parts(tree).map((it) => (it.type ? `${it.type}${it.props.value ?? ""}⟨${outline(it.kids)}⟩` : it)).join("");
