export { leafOf, replacementOf } from "./leaf.js";
export { isPrefix, rootBeforeLast, rootOfRun, treeOfLast } from "./merkle.js";
