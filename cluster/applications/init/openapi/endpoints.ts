import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../../workloads/src/yaml/yaml-source.ts";
import { type Field, fieldsOf, flatten, textIn } from "./schema.ts";

/** An operation of the description, in the same form for OpenAPI 2 and 3. */
export type Endpoint = {
  readonly method: string;
  readonly path: string;
  /** The path without parameter names and a final slash, such as `/carts/{}`. */
  readonly shape: string;
  /** The server's path, which precedes `path`. */
  readonly base: string;
  readonly written: Mapping;
  readonly parameters: readonly Mapping[];
  readonly body: Body | undefined;
  /** The first successful response. */
  readonly response: Mapping;
  readonly sent: readonly Field[];
  readonly returned: readonly Field[];
  /** The names of the security schemes that it accepts. */
  readonly schemes: readonly string[];
};

type Body = { readonly mediaType: string; readonly schema: unknown; readonly example?: unknown };

export const formType = "application/x-www-form-urlencoded";
export const pathParameter: RegExp = /\{([^{}]*)\}/g;

/** The media types that Whitewater can send, best first. A JSON Patch is a list of edits and not an object. */
export const sendableTypes: readonly RegExp[] = [
  /^application\/json(;|$)/,
  /^application\/(?!json-patch)[\w.-]+\+json/,
  /^\*\/\*$/,
  new RegExp(`^${formType}`),
];

export function listEndpoints(root: Mapping): Endpoint[] {
  const items = Object.entries(mappingIn(root["paths"])).filter(([path]) => path.startsWith("/"));
  return items.flatMap(([path, item]) =>
    ["post", "get", "put", "patch", "delete"]
      .filter((method) => isMapping(mappingIn(item)[method]))
      .map((method) => endpointOf(root, mappingIn(item), { method, path })),
  );
}

function endpointOf(root: Mapping, item: Mapping, at: { method: string; path: string }): Endpoint {
  const written = mappingIn(item[at.method]);
  const inherited = (key: string) => listIn(written[key] ?? item[key] ?? root[key]);
  const all = [item, written].flatMap((one) => listIn(one["parameters"]).map(mappingIn));
  const byName = new Map(all.map((one) => [`${textIn(one["in"])} ${textIn(one["name"])}`, one]));
  const parameters = [...byName.values()];
  // A parameter with a fixed set of values, such as a version or a format, names no object.
  const path = at.path.replace(pathParameter, (whole, name: string) => {
    const parameter = byName.get(`path ${name}`);
    const schema = flatten(parameter?.["schema"] ?? parameter);
    return textIn(listIn(schema["enum"])[0]) || whole;
  });
  const responses = mappingIn(written["responses"]);
  const status = Object.keys(responses).find((one) => one.startsWith("2")) ?? "default";
  const response = mappingIn(responses[status]);
  const body = contentOf(written["requestBody"]) ?? swaggerBody(parameters, inherited("consumes"));
  const shape = path.replace(pathParameter, "{}").replace(/\/$|\.json$/, "");
  const [noun, example] = [nounOf({ shape }), contentOf(response)?.example];
  return {
    method: at.method.toUpperCase(),
    path,
    shape,
    base: baseOf(mappingIn(inherited("servers")[0] ?? { url: root["basePath"] })),
    written,
    parameters,
    body,
    response,
    sent: fieldsOf(body?.schema, "request", [], { noun, example: body?.example }),
    returned: fieldsOf(responseSchemaOf(response), "response", [], { noun, example }),
    schemes: inherited("security").flatMap((one) => Object.keys(mappingIn(one))),
  };
}

export function responseSchemaOf(response: Mapping): unknown {
  return response["schema"] ?? contentOf(response)?.schema;
}

function contentOf(message: unknown): Body | undefined {
  const content = mappingIn(mappingIn(message)["content"]);
  const mediaType = bestType(Object.keys(content));
  if (mediaType === undefined) return undefined;
  const media = mappingIn(content[mediaType]);
  return { mediaType, schema: media["schema"], example: exampleOf(media) };
}

function swaggerBody(
  parameters: readonly Mapping[],
  consumes: readonly unknown[],
): Body | undefined {
  const types = consumes.map(textIn);
  const body = parameters.find((one) => one["in"] === "body");
  if (body) return { mediaType: bestType(types) ?? "application/json", schema: body["schema"] };
  const fields = parameters.filter((one) => one["in"] === "formData");
  if (fields.length === 0) return undefined;
  const schema = {
    properties: Object.fromEntries(fields.map((one) => [textIn(one["name"]), one])),
    required: fields.filter((one) => one["required"]).map((one) => one["name"]),
  };
  return { mediaType: bestType(types.filter((one) => /form/.test(one))) ?? formType, schema };
}

function bestType(types: readonly string[]): string | undefined {
  return sendableTypes.flatMap((known) => types.filter((one) => known.test(one)))[0] ?? types[0];
}

/** The example of a parameter or a media type. */
export function exampleOf({ example, examples }: Mapping): unknown {
  return example ?? mappingIn(Object.values(mappingIn(examples))[0])["value"];
}

function baseOf({ url, variables }: Mapping): string {
  const filled = textIn(url).replace(pathParameter, (_, name: string) =>
    textIn(mappingIn(mappingIn(variables)[name])["default"]),
  );
  return pathOfUrl(filled).replace(/\/$/, "");
}

/** Drops the host, because all requests go to the entry. */
export function pathOfUrl(url: string): string {
  const host = /^([^/]*\/\/[^/]*|[^/]*[.:][^/]*)/;
  return url
    .replace(host, "")
    .replace(/[?#].*/s, "")
    .replace(/^\/*/, "/");
}

export function parametersIn(path: string): string[] {
  return [...path.matchAll(pathParameter)].map(([, name = ""]) => name);
}

/** The singular of the last fixed segment: `category` for `/categories/{id}`. */
export function nounOf({ shape }: Pick<Endpoint, "shape">): string {
  const segment = shape.split("/").findLast((one) => one !== "" && !one.includes("{")) ?? "item";
  return segment
    .replace(/(?<!mov)ies$/, "y")
    .replace(/(?<=ss|x|[^a]ch|sh|tus)es$|(?<![su]|lia)s$/, "");
}

export function labelOf({ method, path }: Endpoint): string {
  return `${method} ${path}`;
}
