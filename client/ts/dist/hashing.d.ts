export { leafOf, replacementOf } from "./leaf.js";
export { isPrefix, rootOfRun, treeOfLast } from "./merkle.js";
