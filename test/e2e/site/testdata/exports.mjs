// Prints the names that each entry point of the SDK exports, as JSON. It asks the compiler, independently of the site's generator.
// Run it in the repository's root.
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import ts from "../../../../site/node_modules/typescript/lib/typescript.js";

/** @type {{name: string, exports: Record<string, {types?: string}>}} */
const manifest = JSON.parse(readFileSync("client/ts/package.json", "utf8"));
const entries = Object.entries(manifest.exports).map(([path, { types }]) => ({ name: posix.join(manifest.name, path), file: types && `client/ts/${types}` }));
const program = ts.createProgram(entries.flatMap(({ file }) => file ?? []), { module: ts.ModuleKind.NodeNext, noLib: true, types: [] });
const checker = program.getTypeChecker();

/** @param {string} file */
function exportsOf(file) {
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (!module) throw new Error(`${file} is not a module`);
  return checker.getExportsOfModule(module).map(({ name }) => name);
}

process.stdout.write(JSON.stringify(Object.fromEntries(entries.map(({ name, file }) => [name, file ? exportsOf(file) : []]))));
