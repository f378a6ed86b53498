// The RFC 6962 Merkle tree of a conversation's entries; see merkle/doc.go. Hashes are hexadecimal strings, as in
// the protocol.
import { hex } from "./ids.js";
import { sha256 } from "./sha256.js";

export function bytes(digits: string): Uint8Array {
  const out = new Uint8Array(digits.length / 2);
  for (let i = 0; i < out.length; i++) out[i] = (digit(digits, i * 2) << 4) | digit(digits, i * 2 + 1);
  return out;
}

/** Parses one hexadecimal digit. It is several times faster than parseInt, which matters when verifying a page of messages. */
function digit(digits: string, at: number): number {
  const code = digits.charCodeAt(at);
  return (code & 15) + (code > 57 ? 9 : 0);
}

function node(left: string, right: string): string {
  const data = new Uint8Array(65);
  data[0] = 1;
  data.set(bytes(left), 1);
  data.set(bytes(right), 33);
  return hex(sha256(data));
}

/** A Merkle tree, represented by the roots of its perfect subtrees (peaks), largest first. That is enough to append leaves. */
export class Tree {
  constructor(
    public size = 0,
    readonly peaks: string[] = [],
  ) {}

  append(leaf: string): void {
    for (let n = this.size; n % 2 === 1; n = (n - 1) / 2) leaf = node(this.peaks.pop()!, leaf);
    this.peaks.push(leaf);
    this.size++;
  }

  root(): string {
    return this.peaks.reduceRight((root, peak) => node(peak, root));
  }
}

const split = (size: number): number => 2 ** Math.floor(Math.log2(size - 1));

/**
 * Returns the range of leaves that each hash of an inclusion proof covers, from the leaf upwards (RFC 6962, section
 * 2.1.1).
 */
function covered(index: number, from: number, to: number): [number, number][] {
  if (to - from === 1) return [];
  const middle = from + split(to - from);
  return index < middle ? [...covered(index, from, middle), [middle, to]] : [...covered(index, middle, to), [from, middle]];
}

/** Rebuilds a tree from its last leaf and that leaf's inclusion proof. Returns undefined if the proof has the wrong length. */
export function treeOfLast(size: number, leaf: string, path: string[]): Tree | undefined {
  if (path.length !== covered(size - 1, 0, size).length) return undefined;
  const left = [...path]; // all siblings of the last leaf are on its left
  let peak = leaf;
  for (let n = size; n % 2 === 0; n /= 2) peak = node(left.shift()!, peak);
  return new Tree(size, [...left.reverse(), peak]);
}

/** Returns the root that a tree had before its last leaf. That leaf's inclusion proof consists of the earlier tree's peaks. */
export const rootBeforeLast = (path: string[]): string => path.reduce((root, peak) => node(peak, root));

/**
 * Computes the root of a tree from consecutive leaves that start at the index `first`, and the inclusion proofs of the
 * first and last of them. Returns undefined if a proof has the wrong length.
 */
export function rootOfRun(leaves: string[], first: number, size: number, pathFirst: string[], pathLast: string[]): string | undefined {
  const end = first + leaves.length;
  const known = new Map<string, string>();
  for (const [index, path] of [[first, pathFirst], [end - 1, pathLast]] as const) {
    const ranges = covered(index, 0, size);
    if (ranges.length !== path.length) return undefined;
    ranges.forEach(([from, to], i) => {
      if (to <= first || from >= end) known.set(`${from} ${to}`, path[i]!);
    });
  }
  const root = (from: number, to: number): string => {
    const given = known.get(`${from} ${to}`);
    if (given !== undefined) return given;
    if (to - from === 1) return leaves[from - first]!;
    const middle = from + split(to - from);
    return node(root(from, middle), root(middle, to));
  };
  return root(0, size);
}

/**
 * Verifies a consistency proof: that the tree of `size` leaves extends the tree of `old` leaves (RFC 9162, section
 * 2.1.4.2).
 */
export function isPrefix(old: number, size: number, oldRoot: string, root: string, proof: string[]): boolean {
  if (old < 1 || old > size) return false;
  if (old === size) return proof.length === 0 && oldRoot === root;
  const path = Number.isInteger(Math.log2(old)) ? [oldRoot, ...proof] : [...proof];
  let first = path.shift();
  if (first === undefined) return false;
  let second = first;
  let fn = old - 1;
  let sn = size - 1;
  const up = () => {
    fn = Math.floor(fn / 2);
    sn = Math.floor(sn / 2);
  };
  while (fn % 2 === 1) up();
  for (const c of path) {
    if (sn === 0) return false;
    if (fn % 2 === 1 || fn === sn) {
      first = node(c, first);
      second = node(c, second);
      while (fn % 2 === 0 && fn !== 0) up();
    } else {
      second = node(second, c);
    }
    up();
  }
  return sn === 0 && first === oldRoot && second === root;
}
