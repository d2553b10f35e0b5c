// Writes `eventually.find` from the GET of a collection. A wrong guess only leaves calls unchecked, and `try` shows it.

import type { Mapping } from "../../../../workloads/src/yaml/yaml-source.ts";
import { embed, member, urlText } from "../quote.ts";
import type { Request } from "../steps.ts";
import { buildRequest, type RequestValues } from "./build-request.ts";
import { type Endpoint, nounOf, responseSchemaOf } from "./endpoints.ts";
import { type Id, idIn } from "./find-ids.ts";
import type { Resource } from "./resources.ts";
import { type Field, fieldsOf, findField, flatten, plainName, textIn } from "./schema.ts";
import { numberIn } from "./unique-value.ts";

const itemNames = ["data", "items", "results", "content", "records", "value"];
const nextNames = ["nextCursor", "nextPageToken", "nextToken", "endCursor", "continue", "cursor"];
const pageSize = 100;

/** The GET of a collection, with the path and the fields of its items. */
export type List = {
  readonly endpoint: Endpoint;
  readonly path: readonly string[];
  readonly fields: readonly Field[];
};

/** Undefined if the collection has no GET that returns a list. What the description omits is taken from the read of one object. */
export function listOf({ list: endpoint, read }: Resource): List | undefined {
  if (endpoint === undefined) return undefined;
  const body = flatten(responseSchemaOf(endpoint.response));
  const arrays = endpoint.returned.filter(({ schema }) => schema.type === "array");
  const named = arrays.find(({ name }) => nounOf({ shape: name }) === nounOf(endpoint));
  const array = ["array", ""].includes(body.type)
    ? { path: [], schema: body }
    : (named ?? findField(arrays, itemNames) ?? arrays[0]);
  if (array === undefined) return undefined;
  const item = flatten(array.schema["items"]);
  const fields =
    item.type === ""
      ? read.returned.map((one) => ({ ...one, path: [one.name] }))
      : fieldsOf(item, "response");
  return { endpoint, path: array.path, fields };
}

/** The expression for the field of an item with the earliest of these names. */
export function inItem(
  { fields }: List,
  names: readonly string[],
  inner: readonly string[] = [],
): string | undefined {
  const field = findField(fields, names);
  return field && member("item", [...field.path, ...inner]);
}

/** Where an item has an id that the creation returns. The two may have different envelopes. */
export function idInItem(
  list: List,
  { name, field }: Extract<Id, { kind: "returned" }>,
): string | undefined {
  if (field === undefined) return inItem(list, [name, "id"]);
  const { path } = field;
  const found = path.map((outer, at) => inItem(list, [outer], path.slice(at + 1))).find(Boolean);
  return found && idIn(found, field);
}

/** The keys of `find` that read all pages of the list. */
export function readingOf({ endpoint, path }: List, values: RequestValues): Request {
  const items = member("body", path);
  const { parameters, next } = pagingOf(endpoint, items);
  const others = endpoint.parameters.filter((one) => !parameters.has(one));
  const query = [...(values.query ?? []), ...parameters.values()];
  return {
    ...buildRequest({ ...endpoint, parameters: others }, { ...values, query }),
    ...(path.length > 0 && { items: embed(items) }),
    ...(next && { next: embed(next) }),
  };
}

/** A template for each parameter of the query that selects a page, and the expression for the next cursor. */
function pagingOf(
  endpoint: Endpoint,
  items: string,
): { parameters: Map<Mapping, string>; next?: string } {
  const named = (pattern: RegExp) =>
    endpoint.parameters.find(
      (one) =>
        one["in"] === "query" && pattern.test(plainName(textIn(one["name"])).replace(/\W/g, "")),
    );
  const keyOf = (one: Mapping): string => `${urlText(textIn(one["name"]))}=`;
  const schemaOf = (one: Mapping) => flatten(one["schema"] ?? one);
  const parameters = new Map<Mapping, string>();
  const size = named(/^((page)?(limit|size)|(items)?perpage|maxresults|top|take)$/);
  if (size)
    parameters.set(
      size,
      keyOf(size) + Math.min(pageSize, numberIn(schemaOf(size)["maximum"], pageSize)),
    );

  const offset = named(/^((page)?offset|skip)$/);
  if (offset) return { parameters: parameters.set(offset, keyOf(offset) + embed("offset")) };
  const page = named(/^page(number|num|no|index)?$/);
  if (page) {
    const { default: first, minimum } = schemaOf(page);
    const number = (first ?? minimum) === 0 ? "page - 1" : "page";
    return { parameters: parameters.set(page, keyOf(page) + embed(number)) };
  }
  const afterId = named(/^(startingafter|afterid)$/);
  const cursor = afterId ?? named(/^((page)?(cursor|after)|(page|next)token|continue)$/);
  const next = afterId ? `${items}.at(-1)?.id` : nextCursorOf(endpoint);
  if (cursor === undefined || next === undefined) return { parameters };
  // An empty cursor is often an error.
  const pair = `cursor ? '${keyOf(cursor)}' + encodeURIComponent(cursor) : ''`;
  return { parameters: parameters.set(cursor, embed(pair)), next };
}

function nextCursorOf({ returned }: Endpoint): string | undefined {
  const inner = returned.flatMap(({ schema, path }) => fieldsOf(schema, "response", path));
  const field = findField([...returned, ...inner], nextNames);
  return field && member("body", field.path);
}
