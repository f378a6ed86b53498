// Reads the declarations of the TypeScript SDK with TypeDoc, and writes the pages of its reference to generated/typescript.json.
// This is a separate step so that make can skip it while the SDK is unchanged.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { posix, resolve } from "node:path";
import { Application, Converter, TypeScript as ts } from "typedoc";
import { referencePages } from "./pages.js";

const sdk = "client/ts";

/** @type {{name: string, exports: Record<string, {types?: string}>}} */
const manifest = JSON.parse(readFileSync(`../${sdk}/package.json`, "utf8"));

// TypeDoc describes a shared export under the first entry point that has it. The hooks serve both kits, so the React kit comes last.
const entries = Object.entries(manifest.exports)
  .toSorted(([a], [b]) => Number(a === "./react") - Number(b === "./react"))
  .flatMap(([path, { types }]) => types ? [{
    name: posix.join(manifest.name, path),
    source: posix.join(sdk, types),
    page: `${path.slice("./".length).replaceAll("/", "-") || "client"}.md`,
  }] : []);

const program = ts.createProgram(entries.map(({ source }) => resolve("..", source)), {
  target: ts.ScriptTarget.ES2022,
  module: ts.ModuleKind.NodeNext,
  strict: true,
  types: [],
  // The site has its own copy of React's types, so that it builds without the SDK's node_modules.
  paths: { "react": [resolve("node_modules/@types/react/index.d.ts")], "react/*": [resolve("node_modules/@types/react/*.d.ts")] },
});

// An unresolved type would appear as `any`. TypeDoc's own check is much slower, because it also covers the types of the DOM and of React.
const errors = program.getSourceFiles().filter((file) => !file.fileName.includes("/node_modules/")).flatMap((file) => program.getSemanticDiagnostics(file));
if (errors.length > 0) {
  const details = ts.formatDiagnostics(errors, ts.createCompilerHost({}));
  throw new Error(`The SDK's declarations do not compile. If a package is missing, add it to site/package.json and to the paths in this file.\n${details}`);
}

const typedoc = await Application.bootstrapWithPlugins({
  plugin: ["typedoc-plugin-missing-exports"],
  name: manifest.name,
  readme: "none",
  disableSources: true,
  excludeExternals: true,
  excludeInternal: true,
  excludeProtected: true,
  sort: ["alphabetical"],
  logLevel: "Warn",
}, []);

/**
 * Restores the type that a declaration states. TypeDoc asks the compiler, which expands aliases and default type arguments.
 * @param {import("typedoc").Context} context
 * @param {import("./signatures.js").Declaration | import("typedoc").ParameterReflection} reflection
 * @param {ts.Node & {type?: ts.TypeNode}} node
 */
function keepStatedType(context, reflection, node) {
  // A member that is inherited from a generic type needs the compiler to fill in the type arguments.
  const isGeneric = ts.findAncestor(node, ts.isInterfaceDeclaration)?.typeParameters;
  if (node.type && !isGeneric) reflection.type = context.converter.convertType(context.withScope(reflection), node.type);
}
typedoc.converter.on(Converter.EVENT_CREATE_SIGNATURE, (context, signature, node) => {
  if (node && ts.isFunctionDeclaration(node)) keepStatedType(context, signature, node);
  if (!node || !ts.isMethodSignature(node)) return;
  for (const parameter of signature.parameters ?? []) {
    const stated = node.parameters.find(({ name }) => name.getText() === parameter.name);
    if (stated) keepStatedType(context.withScope(signature), parameter, stated);
  }
});
typedoc.converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
  const node = context.getSymbolFromReflection(reflection)?.valueDeclaration;
  if (node && ts.isPropertySignature(node) && ts.isInterfaceDeclaration(node.parent)) keepStatedType(context, reflection, node);
});

const project = typedoc.converter.convert(entries.map(({ name, source }) => {
  const sourceFile = program.getSourceFile(resolve("..", source));
  if (!sourceFile) throw new Error(`${source} is missing: run make sdk`);
  return { displayName: name, program, sourceFile };
}));

mkdirSync("generated", { recursive: true });
writeFileSync("generated/typescript.json", JSON.stringify({ entries, pages: referencePages(project, entries) }));
