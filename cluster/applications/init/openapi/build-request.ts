// Writes the request of an OpenAPI operation as a system file has it. Required values that the caller does not give get samples.
import {
  isMapping,
  listIn,
  type Mapping,
  mappingIn,
} from "../../../../workloads/src/yaml/yaml-source.ts";
import { embed, literal, urlText } from "../quote.ts";
import type { Request } from "../steps.ts";
import { type Endpoint, exampleOf, formType, labelOf, pathParameter } from "./endpoints.ts";
import { type Field, flatten, type Schema, textIn } from "./schema.ts";
import { accepts, formatOf, numberIn } from "./unique-value.ts";

export type RequestValues = {
  /** An expression for each parameter of the path. */
  readonly ids?: readonly string[];
  /** Expressions for fields of the body. An empty one asks for a constant, as all other required fields get. */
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
  /** The position in a list whose items must differ. */
  readonly nth?: number;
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
  const mask = method === "GET" ? undefined : parameters.find(isFieldMask);
  const changed = [...fields].flatMap(([{ name }, source]) =>
    source.includes("value.") ? name : [],
  );
  const masked = mask ? pairsOf(mask, literal(changed.join())) : [];
  const requiredIn = (place: string) =>
    parameters
      .filter((one) => one["in"] === place && one["required"] === true && one !== mask)
      .flatMap((one) => {
        const start = { name: textIn(one["name"]), example: exampleOf(one), given: [], depth: 0 };
        return pairsOf(one, sample(withSomeField(one["schema"] ?? one), start));
      });
  const route = path
    .split(pathParameter)
    .map((part, at) => (at % 2 === 0 ? urlText(part) : embed(ids[(at - 1) / 2] ?? "null")));
  const url = (urlText(base) + route.join("")).replace(/^\/+/, "/");
  const search = [...[...requiredIn("query"), ...masked].map(encodePair), ...query];
  const headers = requiredIn("header").filter(
    ([name]) => isOwnHeader(name) && !/^(accept|authorization)$/i.test(name),
  );
  // A constant would hide the cookie that the login sets.
  const cookies = requiredIn("cookie").filter(
    ([name]) => !/sess|sid$|token|auth|jwt|[cx]srf/i.test(name),
  );
  if (cookies.length > 0) headers.push(["Cookie", cookies.map(encodePair).join("; ")]);
  if (body?.mediaType.includes("+json")) headers.push(["Content-Type", literal(body.mediaType)]);
  const request: Request = {
    http: `${method} ${url}${search.length > 0 ? "?" : ""}${search.join("&")}`,
  };
  if (headers.length > 0) request.headers = Object.fromEntries(headers);
  const isOptional =
    method === "DELETE" && !values.fields?.size && !endpoint.sent.some((field) => field.isRequired);
  if (body === undefined || method === "GET" || isOptional) return request;
  const given = [...fields].map(([field, expression]) => [field.path, expression] as const);
  const content = sample(body.schema, { name: "body", example: body.example, given, depth: 0 });
  return { ...request, [body.mediaType.startsWith(formType) ? "form" : "body"]: content };
}

function isFieldMask({ in: place, name, schema }: Mapping): boolean {
  const isNamed = /^update_?mask(\.(field)?paths)?$/i.test(textIn(name));
  return place === "query" && (isNamed || /field-?mask/.test(textIn(flatten(schema)["format"])));
}

/** An empty object would leave a required parameter out. */
function withSomeField(written: unknown): Schema {
  const schema = flatten(written);
  return schema.required.length > 0
    ? schema
    : { ...schema, required: Object.keys(schema.properties).slice(0, 1) };
}

/** The names and templates with which a parameter is sent. */
function pairsOf({ name, in: place, style, explode }: Mapping, value: unknown): [string, string][] {
  const join = (parts: unknown) =>
    [parts]
      .flat(2)
      .filter((one) => typeof one !== "object")
      .join();
  if (!isMapping(value)) return [[textIn(name), join(value)]];
  const entries = Object.entries(value);
  if (style === "deepObject")
    return entries.map(([key, one]) => [`${textIn(name)}[${key}]`, join(one)]);
  if (explode === false || place === "header")
    return [[textIn(name), join(entries.map(([key, one]) => [literal(key), one]))]];
  return entries.map(([key, one]) => [key, join(one)]);
}

/** An encoded brace starts no expression, so the template's escape is undone. */
function encodePair([name, template]: readonly [string, string]): string {
  const text = template.replaceAll("$${", "${");
  // A strict server refuses reserved characters, except for the commas of a list.
  const reserved = /[{"]/.test(text) ? /[/:@;=$,]/g : /[/:@;=$]/g;
  return `${urlText(name)}=${text.split("%").map(urlText).join("%25").replace(reserved, encodeURIComponent)}`;
}

/** Whether this is a valid name of a header that the HTTP client does not set itself. */
export function isOwnHeader(name: string): boolean {
  return /^[\w-]+$/.test(name) && !/^(host|cookie|content-.*|transfer-encoding)$/i.test(name);
}

/** Returns a function that makes the smallest value of a schema, with each string as a template. */
function createSampler(onGuess: (name: string) => void) {
  let count = 0;
  return function sample(written: unknown, place: Place): unknown {
    const { name, depth, nth = 0 } = place;
    const exact = place.given.find(([path]) => path.length === 0)?.[1];
    if (exact) return embed(exact);
    const given = place.given.filter(([path]) => path.length > 0);
    if (depth > depthMax || ++count > valuesMax) {
      onGuess(name);
      return null;
    }
    const schema = flatten(written);
    const example = suggestedValue(schema, place.example, nth);
    if (schema.type === "array" || (schema.type === "" && Array.isArray(example))) {
      // A nested list stays empty if it may, which ends the recursion of a tree.
      const tuple = listIn(schema["prefixItems"] ?? schema["items"]);
      const least = numberIn(schema["minItems"], depth < 2 || given.length > 0 ? 1 : 0);
      return Array.from({ length: Math.min(Math.max(least, tuple.length), 10) }, (_, at) => {
        const inner = { example: listIn(example)[at], nth: schema["uniqueItems"] ? at : nth };
        return sample(tuple[at] ?? schema["items"], { ...place, ...inner, depth: depth + 1 });
      });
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
          return [key, sample(properties[key], { ...inner, nth, depth: depth + 1 })];
        });
      return Object.fromEntries(entries);
    }
    const value = scalarOf(schema, name, example, nth);
    if (typeof value !== "string") return value;
    if (!accepts(schema, value)) onGuess(name);
    return literal(value);
  };
}

function suggestedValue(schema: Schema, outer: unknown, nth: number): unknown {
  const allowed = schema["const"] === undefined ? listIn(schema["enum"]) : [schema["const"]];
  const all = [
    outer,
    schema["example"],
    ...listIn(schema["examples"]),
    schema["default"],
    ...allowed,
  ];
  const valid = all.filter(
    (one) => one !== undefined && one !== null && (allowed.length === 0 || allowed.includes(one)),
  );
  return valid.includes(outer) ? outer : ([...new Set(valid)][nth] ?? allowed[0]);
}

function scalarOf(schema: Schema, name: string, example: unknown, nth: number): unknown {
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
  if (schema.type === "boolean") return nth > 0;
  if (schema.type === "integer" || schema.type === "number") return numberOf(schema, nth);
  const length = Math.min(numberIn(schema["minLength"], 0), 1_000);
  const text = `test${nth || ""}`
    .padEnd(length, "x")
    .slice(0, numberIn(schema["maxLength"], Infinity));
  const formatted = formats.get(formatOf(name, schema));
  // Each format stays valid if its last digit or its first word changes.
  return (
    (nth > 0 ? formatted?.replace(/\d(?=\D*$)|(?<=test|example)/, `${nth + 1}`) : formatted) ?? text
  );
}

/** An exclusive bound is a number in OpenAPI 3.1, and a flag before. */
function numberOf(schema: Schema, nth: number): number {
  const { type, minimum, maximum, exclusiveMinimum, exclusiveMaximum, multipleOf } = schema;
  const above = numberIn(exclusiveMinimum === true ? minimum : exclusiveMinimum, -Infinity);
  const below = numberIn(exclusiveMaximum === true ? maximum : exclusiveMaximum, Infinity);
  const most = numberIn(maximum, Infinity);
  const width = Math.min(below, most) - Math.max(above, numberIn(minimum, -Infinity));
  const step = numberIn(multipleOf, 0) || (type === "integer" ? 1 : Math.min(1, width || 1) / 4);
  const least = Math.max(1, numberIn(minimum, 1), above + step);
  const first = Math.min(Math.ceil(least / step) * step, most, below - step);
  return first + nth * (first + nth * step > Math.min(most, below - step) ? -step : step);
}
