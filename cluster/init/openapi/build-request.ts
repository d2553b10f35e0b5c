import { isMapping, listIn, mappingIn } from "../../../workloads/yaml/yaml-source.ts";
import { type Endpoint, exampleOf, formType, labelOf, pathParameter } from "./endpoints.ts";
import { embed, literal, urlText } from "./quote.ts";
import { type Field, flatten, type Schema, textIn } from "./schema.ts";
import { accepts, formatOf, numberIn } from "./unique-value.ts";

/** A request as a system file writes it. */
export type Request = { http: string; headers?: object; body?: unknown; form?: unknown };

export type RequestValues = {
  /** An expression for each parameter of the path. */
  readonly ids?: readonly string[];
  /** Expressions for fields of the body. All other required fields get constants. */
  readonly fields?: ReadonlyMap<Field, string>;
  /** Templates to add to the query. */
  readonly query?: readonly string[];
  /** Receives a sentence for each value that is probably wrong. */
  readonly notes: Set<string>;
};

type Place = {
  readonly name: string;
  readonly example: unknown;
  /** The expressions for this value and its parts, with their paths from here. */
  readonly given: readonly (readonly [readonly string[], string])[];
  readonly depth: number;
};

/** Schemas and examples can be circular, or grow exponentially. */
const depthMax = 6;
const valuesMax = 200;

const formats = new Map([
  ["date", "2040-01-01"],
  ["date-time", "2040-01-01T00:00:00Z"],
  ["time", "12:00:00"],
  ["duration", "PT1H"],
  ["email", "test@example.com"],
  ["uri", "https://example.invalid/"],
  ["hostname", "example.invalid"],
  ["uuid", "00000000-0000-4000-8000-000000000000"],
  ["ipv4", "192.0.2.1"],
  ["ipv6", "2001:db8::1"],
  ["byte", "dGVzdA=="],
  ["decimal", "1"],
  ["color", "#00aabb"],
]);

export function buildRequest(endpoint: Endpoint, values: RequestValues): Request {
  const { method, base, path, parameters, body } = endpoint;
  const { ids = [], fields = [], query = [], notes } = values;
  const sample = createSampler((name) =>
    notes.add(
      `Check \`${name}\` in ${labelOf(endpoint)}: the description suggests no valid value.`,
    ),
  );
  const requiredIn = (place: string) =>
    parameters
      .filter((one) => one["in"] === place && one["required"] === true)
      .map((one) => {
        const name = textIn(one["name"]);
        const value = sample(one["schema"] ?? one, {
          name,
          example: exampleOf(one),
          given: [],
          depth: 0,
        });
        return [
          name,
          [value]
            .flat()
            .filter((part) => typeof part !== "object")
            .join(),
        ] as const;
      });
  const route = path
    .split(pathParameter)
    .map((part, at) => (at % 2 === 0 ? urlText(part) : embed(ids[(at - 1) / 2] ?? "null")));
  const url = (urlText(base) + route.join("")).replace(/^\/+/, "/");
  const search = [...requiredIn("query").map((pair) => pair.map(urlText).join("=")), ...query];
  const headers = requiredIn("header").filter(
    ([name]) => isOwnHeader(name) && !/^authorization$/i.test(name),
  );
  if (body?.mediaType.includes("+json")) headers.push(["Content-Type", literal(body.mediaType)]);
  const request: Request = {
    http: `${method} ${url}${search.length > 0 ? "?" : ""}${search.join("&")}`,
  };
  if (headers.length > 0) request.headers = Object.fromEntries(headers);
  const isOptional = method === "DELETE" && !endpoint.sent.some((field) => field.isRequired);
  if (body === undefined || method === "GET" || isOptional) return request;
  const given = [...fields].map(([field, expression]) => [field.path, expression] as const);
  const content = sample(body.schema, { name: "body", example: body.example, given, depth: 0 });
  return { ...request, [body.mediaType.startsWith(formType) ? "form" : "body"]: content };
}

/** Whether this is a valid name of a header that the HTTP client does not set itself. */
export function isOwnHeader(name: string): boolean {
  return /^[\w-]+$/.test(name) && !/^(host|cookie|content-.*|transfer-encoding)$/i.test(name);
}

/** Returns a function that makes the smallest value of a schema, with each string as a template. */
function createSampler(onGuess: (name: string) => void) {
  let count = 0;
  return function sample(written: unknown, place: Place): unknown {
    const { name, given, depth } = place;
    const exact = given.find(([path]) => path.length === 0);
    if (exact !== undefined) return embed(exact[1]);
    if (depth > depthMax || ++count > valuesMax) {
      onGuess(name);
      return null;
    }
    const schema = flatten(written);
    const example = suggestedValue(schema, place.example);
    if (schema.type === "array" || (schema.type === "" && Array.isArray(example))) {
      // A nested list stays empty if it may, which ends the recursion of a tree.
      const least = numberIn(schema["minItems"], depth < 2 ? 1 : 0);
      return Array.from({ length: Math.min(least, 10) }, (_, at) =>
        sample(schema["items"], { ...place, example: listIn(example)[at], depth: depth + 1 }),
      );
    }
    if (schema.type === "object" || (schema.type === "" && isMapping(example ?? {}))) {
      const { properties, required } = schema;
      const shown = Object.keys(properties).length === 0 ? Object.keys(mappingIn(example)) : [];
      const keys = [...given.map(([path]) => path[0]), ...required, ...shown].map(textIn);
      const entries = [...new Set(keys)]
        .filter((key) => flatten(properties[key])["readOnly"] !== true)
        .map((key) => {
          const inside = given.flatMap(([[first, ...rest], text]) =>
            first === key ? [[rest, text] as const] : [],
          );
          const inner = { name: key, example: mappingIn(example)[key], given: inside };
          return [key, sample(properties[key], { ...inner, depth: depth + 1 })];
        });
      return Object.fromEntries(entries);
    }
    const value = scalarOf(schema, name, example);
    if (typeof value !== "string") return value;
    if (!accepts(schema, value)) onGuess(name);
    return literal(value);
  };
}

function suggestedValue(schema: Schema, outer: unknown): unknown {
  const allowed = schema["const"] === undefined ? listIn(schema["enum"]) : [schema["const"]];
  const all = [
    outer,
    schema["example"],
    ...listIn(schema["examples"]),
    schema["default"],
    ...allowed,
  ];
  return all.find(
    (one) => one !== undefined && one !== null && (allowed.length === 0 || allowed.includes(one)),
  );
}

function scalarOf(schema: Schema, name: string, example: unknown): unknown {
  // The application might call a URL, so the host of an example is replaced.
  if (
    typeof example === "string" &&
    schema["enum"] === undefined &&
    schema["const"] === undefined
  ) {
    return example.replace(/(?<=^\w+:\/\/)[^/]*/, "example.invalid");
  }
  if (["string", "number", "boolean"].includes(typeof example)) {
    return schema.type === "string" ? String(example) : example;
  }
  if (schema.type === "boolean") return false;
  if (schema.type === "integer" || schema.type === "number") return numberOf(schema);
  const length = Math.min(numberIn(schema["minLength"], 0), 1_000);
  const text = "test".padEnd(length, "x").slice(0, numberIn(schema["maxLength"], Infinity));
  return formats.get(formatOf(name, schema)) ?? text;
}

/** An exclusive bound is a number in OpenAPI 3.1, and a flag before. */
function numberOf({
  type,
  minimum,
  maximum,
  exclusiveMinimum,
  exclusiveMaximum,
  multipleOf,
}: Schema): number {
  const step = numberIn(multipleOf, 0) || (type === "integer" ? 1 : 0.25);
  const above = numberIn(exclusiveMinimum === true ? minimum : exclusiveMinimum, -Infinity);
  const below = numberIn(exclusiveMaximum === true ? maximum : exclusiveMaximum, Infinity);
  const least = Math.max(1, numberIn(minimum, 1), above + step);
  return Math.min(Math.ceil(least / step) * step, numberIn(maximum, Infinity), below - step);
}
