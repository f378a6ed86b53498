// Prints the declarations in TypeDoc's model as TypeScript.
import { makeRecursiveVisitor, ReflectionKind as Kind, UnknownType } from "typedoc";

/** @import {DeclarationReflection, ProjectReflection, Reflection, SignatureReflection, SomeType} from "typedoc" */
/** @typedef {DeclarationReflection | SignatureReflection} Declaration */

/** @type {(before: string, items: unknown[] | undefined, after?: string) => string} */
const list = (before, items, after = "") => (items?.length ? before + items.join(", ") + after : "");

/** @param {Reflection} reflection */
const optional = (reflection) => (reflection.flags.isOptional ? "?" : "");

/** @param {Reflection} reflection */
const modifiers = ({ flags }) => (flags.isStatic ? "static " : "") + (flags.isAbstract ? "abstract " : "") + (flags.isReadonly ? "readonly " : "");

/** @param {Declaration} declaration */
function generics({ typeParameters }) {
  return list("<", typeParameters?.map((each) => each.name + (each.type ? ` extends ${each.type}` : "") + (each.default ? ` = ${each.default}` : "")), ">");
}

/** @param {SignatureReflection} signature */
function parameterList({ parameters = [] }) {
  return parameters.filter(({ name }) => name !== "this").map((each) => `${each.name}${optional(each)}: ${each.type}`).join(", ");
}

/** @param {SignatureReflection} signature */
function signatureText(signature) {
  const { parent, type } = signature;
  const call = `${generics(signature)}(${parameterList(signature)})`;
  switch (signature.kind) {
    case Kind.IndexSignature: return `${modifiers(signature)}[${parameterList(signature)}]: ${type}`;
    case Kind.ConstructorSignature: return parent.parent?.kindOf(Kind.Class) ? `new ${parent.parent.name}${call}` : `new ${call}: ${type}`;
    case Kind.GetSignature: return `${modifiers(parent)}get ${parent.name}${call}: ${type}`;
    case Kind.SetSignature: return `${modifiers(parent)}set ${parent.name}${call}`;
    default: return `${parent.kindOf(Kind.FunctionOrMethod) ? modifiers(parent) + parent.name + optional(parent) : ""}${call}: ${type}`;
  }
}

/**
 * Corrects what TypeDoc would misprint: a rest parameter without its dots, a destructured one as __namedParameters, and a method
 * of an anonymous type as `any`.
 * @param {ProjectReflection} project
 */
export function prepare(project) {
  for (const parameter of project.getReflectionsByKind(Kind.Parameter)) {
    if (parameter.flags.isRest) parameter.name = `...${parameter.name}`;
    if (parameter.name !== "__namedParameters" || !parameter.isParameter()) continue;
    const lastWord = /^\w*([A-Z][a-z]+)$/.exec(String(parameter.type))?.[1];
    const isComponent = parameter.parent?.kindOf(Kind.CallSignature) && /^[A-Z]/.test(parameter.parent.name);
    parameter.name = isComponent ? "props" : (lastWord?.toLowerCase() ?? "options");
  }
  for (const method of project.getReflectionsByKind(Kind.Method)) {
    if (!method.isDeclaration() || !method.parent?.kindOf(Kind.TypeLiteral)) continue;
    const arrows = method.getAllSignatures().map((signature) => `${generics(signature)}(${parameterList(signature)}) => ${signature.type}`);
    method.type = new UnknownType(arrows.length === 1 ? arrows[0] : `(${arrows.join(") & (")})`);
  }
}

/**
 * Returns the members that are listed below a declaration.
 * @param {DeclarationReflection} declaration
 */
export function membersOf({ children, kind, type }) {
  return children ?? (kind === Kind.Variable && type?.type === "reflection" ? type.declaration.children : undefined) ?? [];
}

/**
 * Returns a declaration without its members.
 * @param {Declaration} declaration
 */
export function textOf(declaration) {
  if (declaration.variant === "signature") return signatureText(declaration);
  const name = declaration.name + generics(declaration);
  const type = membersOf(declaration).length > 0 ? "{ … }" : declaration.type;
  const heritage = list(" extends ", declaration.extendedTypes) + list(" implements ", declaration.implementedTypes);
  switch (declaration.kind) {
    case Kind.Class: return `${modifiers(declaration)}class ${name}${heritage}`;
    case Kind.Interface: return `interface ${name}${heritage}`;
    case Kind.TypeAlias: return `type ${name} = ${type}`;
    case Kind.Variable: return `const ${name}: ${type}`;
    case Kind.Property: return `${modifiers(declaration)}${name}${optional(declaration)}: ${type}`;
    default: throw new Error(`The reference cannot show ${name}: add the kind ${Kind[declaration.kind]} to textOf`);
  }
}

/**
 * Returns the named types that a declaration mentions, and its parameters and the fields of its anonymous types.
 * @param {Declaration} declaration
 */
export function partsOf(declaration) {
  /** @type {Map<string, Reflection>} */
  const types = new Map();
  /** @type {Reflection[]} */
  const fields = [];
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection) types.set(reflection.name, reflection);
    },
    reflection: (type) => type.declaration.traverse(visit),
  });
  /** @param {Reflection & {type?: SomeType}} part */
  function visit(part) {
    fields.push(part);
    part.type?.visit(visitor);
    part.traverse((child) => child.kindOf(Kind.TypeLiteral) || visit(child));
  }
  declaration.typeParameters?.forEach(visit);
  if (declaration.variant === "signature") {
    declaration.parameters?.forEach(visit);
    declaration.type?.visit(visitor);
  } else {
    for (const type of [declaration.extendedTypes, declaration.implementedTypes].flat()) type?.visit(visitor);
    if (membersOf(declaration).length === 0) declaration.type?.visit(visitor);
  }
  return { types, fields };
}
