// The hashing code that history.ts loads on first use.
export { leafOf, replacementOf } from "./leaf.js";
export { isPrefix, rootBeforeLast, rootOfRun, treeOfLast } from "./merkle.js";
