// The hashing code that history.ts loads on first use.
export { leafOf } from "./leaf.js";
export { isPrefix, rootOfRun, treeOfLast } from "./merkle.js";
