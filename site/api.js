// Turns the OpenAPI and AsyncAPI descriptions into Markdown pages, which get the same layout, search and link check as the others.
import { slug } from "github-slugger";

/** @typedef {Record<string, any>} Json an object of an API description */

/** @param {(string | false | undefined)[]} blocks */
const join = (blocks) => blocks.filter(Boolean).join("\n\n");

/** @param {unknown} value */
const code = (value) => {
  const text = typeof value === "string" && value !== "" ? value : JSON.stringify(value);
  return text.includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``;
};

/** Descriptions are plain text that names pages of the manual by their paths. */
function prose(text = "") {
  return text.replace(/[*[\]\\]/g, "\\$&").replace(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g, "[$&](/$&)");
}

/**
 * @param {string[]} header
 * @param {string[][]} rows
 */
function table(header, rows) {
  const lines = [header, header.map(() => "---"), ...rows].map((cells) => cells.map((cell) => cell.replaceAll("|", "\\|").replaceAll("\n", " ")));
  return rows.length === 0 ? "" : lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

/**
 * @param {Json} api
 * @param {Json} object or a reference to one
 * @returns {Json}
 */
function follow(api, object) {
  if (!object.$ref) return object;
  const keys = String(object.$ref).split("/").slice(1);
  return follow(api, keys.reduce((parent, key) => parent[key], api));
}

/**
 * @param {Json} schema
 * @returns {string}
 */
function typeOf(schema) {
  const name = schema.$ref?.split("/").pop();
  if (name) return `[${name}](schemas.md#${slug(name)})`;
  if (schema.items) return `array of ${typeOf(schema.items)}`;
  if (typeof schema.additionalProperties === "object") return `map of ${typeOf(schema.additionalProperties)}`;
  return schema.format ? `${schema.type} (${schema.format})` : (schema.type ?? "any");
}

const shownElsewhere = ["$ref", "type", "format", "description", "properties", "required", "items", "additionalProperties"];

/**
 * Lists all other keywords of a schema, so that a new one cannot go missing.
 * @param {Json} schema
 * @returns {string}
 */
function constraints(schema) {
  const own = Object.entries(schema)
    .filter(([key, value]) => !shownElsewhere.includes(key) && value !== Number.MAX_SAFE_INTEGER) // the maximum of nearly every integer
    .map(([key, value]) => `*${key}:* ${[value].flat().map(code).join(", ")}`);
  const items = schema.items && constraints(schema.items);
  return [...own, items && `*each item:* ${items}`].filter(Boolean).join("; ");
}

/** @type {(name: string, required: boolean, schema: Json, description?: string) => string[]} */
const row = (name, required, schema, description = schema.description) =>
  [code(name) + (required ? " *required*" : ""), typeOf(schema), `${prose(description)} ${constraints(schema)}`];

/**
 * Returns a row for each field of a schema, including those of nested objects.
 * @param {Json} schema
 * @returns {string[][]}
 */
function fieldRows(schema, path = "") {
  if (schema.items) return fieldRows(schema.items, `${path}[]`);
  if (typeof schema.additionalProperties === "object") return fieldRows(schema.additionalProperties, `${path}.*`);
  return Object.entries(schema.properties ?? {}).flatMap(([key, field]) => {
    const name = path ? `${path}.${key}` : key;
    return [row(name, schema.required?.includes(key), field), ...fieldRows(field, name)];
  });
}

/** @param {Json} schema */
const fields = (schema) => join([constraints(schema), table(["Field", "Type", "Description"], fieldRows(schema))]);

/** @type {(title: string, schemas: [string, Json][]) => string} */
const schemasPage = (title, schemas) => join([`# ${title}`, ...schemas.flatMap(([name, schema]) => [`## ${name}`, prose(schema.description), fields(schema)])]);

/** @param {Json} message a request body or a response */
const bodyTypes = (message) => Object.entries(message.content ?? {}).map(([type, { schema = {} }]) => `${typeOf(schema)} as ${code(type)}`).join(", or ");

/** @param {Json} message a request body or a response */
const bodyFields = (message) => join(Object.values(message.content ?? {}).map(({ schema = {} }) => fields(schema)));

/**
 * @param {Json} api
 * @param {Json} operation
 */
function operationSection(api, { route, summary, description, security = api.security, parameters = [], requestBody, responses }) {
  const answers = Object.entries(responses).map(([status, response]) => /** @type {const} */ ([status, follow(api, response)]));
  const schemes = security.map((/** @type {Json} */ choice) => Object.keys(choice).join(" and ") || "none").join(" or ");
  return join([
    `## ${summary}`,
    `\`\`\`\n${route}\n\`\`\``,
    prose(description),
    `**[Credentials](README.md#credentials):** ${schemes || "none"}`,
    table(["Parameter", "Type", "Description"], parameters.map((/** @type {Json} */ reference) => {
      const parameter = follow(api, reference);
      const [name, type, text] = row(parameter.name, parameter.required, parameter.schema, parameter.description);
      return [name, `${type} in the ${parameter.in}`, text];
    })),
    requestBody && `**${requestBody.required ? "Request" : "Optional request"} body:** ${bodyTypes(requestBody)}. ${prose(requestBody.description)}`,
    requestBody && bodyFields(requestBody),
    table(["Status", "Body", "Description"], answers.map(([status, response]) => {
      const headers = Object.entries(response.headers ?? {}).map(([name, header]) => `Header ${code(name)}. ${prose(header.description)}`);
      return [status, bodyTypes(response), [prose(response.description), ...headers].join(" ")];
    })),
    ...answers.map(([status, response]) => bodyFields(response) && `**Response body (${status}):**\n\n${bodyFields(response)}`),
  ]);
}

/**
 * Returns an overview, a page for each tag and a page of schemas, by file name.
 * @param {Json} api
 * @returns {Record<string, string>}
 */
export function openAPIPages(api) {
  /** @type {Json[]} */
  const operations = Object.entries(api.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({ ...operation, route: `${method.toUpperCase()} ${path}` })),
  );
  const overview = [
    "# OpenAPI description",
    prose(api.info.description),
    "Download [openapi.json](/api/openapi.json?raw), or look up a [schema](schemas.md).",
    "## Credentials",
    ...Object.entries(api.components.securitySchemes).map(([name, scheme]) => `${code(name)}: ${prose(scheme.description)}`),
  ];
  /** @type {Record<string, string>} */
  const pages = { "schemas.md": schemasPage("HTTP API schemas", Object.entries(api.components.schemas)) };
  for (const tag of api.tags) {
    const [name, description] = [tag.name, prose(tag.description)];
    const tagged = operations.filter((operation) => operation.tags.includes(name));
    const file = `${slug(name)}.md`;
    pages[file] = join([`# ${name} (HTTP API)`, description, ...tagged.map((operation) => operationSection(api, operation))]);
    const rows = tagged.map(({ summary, route }) => [`[${summary}](${file}#${slug(summary)})`, code(route)]);
    overview.push(`## ${name}`, description, table(["Operation", "Route"], rows));
  }
  return { ...pages, "README.md": join(overview) };
}

/**
 * Returns a page of frames and a page of the schemas that they share, by file name.
 * @param {Json} api
 * @returns {Record<string, string>}
 */
export function asyncAPIPages(api) {
  const payloads = Object.values(api.components.messages).map((message) => follow(api, message.payload));
  const shared = Object.entries(api.components.schemas).filter(([, schema]) => !payloads.includes(schema));
  const frames = join([
    "# AsyncAPI description",
    prose(api.info.description),
    ...Object.values(api.channels).map((channel) => `The WebSocket is at ${code(channel.address)}. ${prose(channel.description)}`),
    "Download [asyncapi.json](/ws/asyncapi.json?raw), or look up a [schema](schemas.md).",
    ...Object.values(api.operations).flatMap((operation) => [
      `## ${operation.action === "send" ? "Server" : "Client"} frames`,
      prose(operation.summary),
      ...operation.messages.map((/** @type {Json} */ reference) => {
        const message = follow(api, reference);
        return join([`### ${message.name}`, prose(message.summary), fields(follow(api, message.payload))]);
      }),
    ]),
  ]);
  return { "README.md": frames, "schemas.md": schemasPage("WebSocket API schemas", shared) };
}
