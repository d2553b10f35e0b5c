// The requests to try for one write. The first is the smallest that the description allows.
// `init system --learn` sends them to the running application. A variant is marked if its focus field gets a unique value.

import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { leavesOf } from "../find-value.ts";
import { buildRequest } from "../openapi/build-request.ts";
import { labelOf, nounOf, parametersIn } from "../openapi/endpoints.ts";
import { type Field, findField, flatten, plainName } from "../openapi/schema.ts";
import { textFields, uniqueExpression } from "../openapi/unique-value.ts";
import { embed, identifier } from "../quote.ts";
import { freeName, withRequestKey } from "../steps.ts";
import { oftenUnique } from "../words.ts";
import { findReference, itemEndpoint, sourcesNamed, type Target, withNeeds } from "./bind-path.ts";
import type { Application } from "./find-reads.ts";
import { type Attempt, type Source, sourcesIn } from "./learned-write.ts";

/** A field at any depth. For a list, `schema` is that of an item. */
export type BodyField = Field & {
  /** What the user supplied. */
  readonly value?: unknown;
  readonly isList?: boolean;
  readonly parent?: BodyField | undefined;
};

/** One shape of a body, and the field that a read should show. Only a string gets a unique value. */
export type Variant = {
  readonly schema: unknown;
  readonly fields: readonly BodyField[];
  readonly focus: BodyField | undefined;
  readonly isMarked: boolean;
};

const depthMax = 3;
const choicesMax = 3;
/** The schema of a field that the description lacks. */
const undeclared = flatten({ type: "string" });

export function variantsOf({ endpoint }: Target, supplied: Mapping): Variant[] {
  const body = endpoint.body?.schema;
  const given = mappingIn(supplied[labelOf(endpoint)]);
  const fixed = Object.entries(given)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => ({
      name,
      path: [name],
      schema: undeclared,
      isRequired: true,
      value,
    }));
  const variants = Array.from({ length: choicesMax }, (_, nth) => alternative(body, nth)).flatMap(
    (schema) => {
      const described = body === undefined ? [] : fieldsIn(schema);
      const fields = [
        ...fixed,
        ...described.filter(({ path }) => !Object.hasOwn(given, `${path[0]}`)),
      ];
      const optionalParents = ({ parent }: BodyField): number =>
        parent ? Number(!parent.isRequired) + optionalParents(parent) : 0;
      const best = (some: BodyField[]) =>
        some.sort((a, b) => optionalParents(a) - optionalParents(b)).slice(0, choicesMax);
      const texts = best(textFields(fields));
      const others = best(
        fields.filter((one) => !texts.includes(one) && one.schema.type !== "object"),
      );
      const required = flatten(schema).required.filter((name) => given[`${name}`] !== null);
      return [...texts, undefined, ...others].map((focus, at) => ({
        schema: { ...flatten(schema), required },
        fields,
        focus,
        isMarked: at < texts.length,
      }));
    },
  );
  return variants.sort((a, b) => Number(b.isMarked) - Number(a.isMarked));
}

/** A schema with the nth alternative of each `oneOf`. One object comes before a list of them. */
function alternative(written: unknown, nth: number, depth = 0): unknown {
  if (written === undefined || depth === depthMax) return written;
  const own = mappingIn(written);
  const isList = (one: unknown) => Number(flatten(one).type === "array");
  const choices = listIn(own["oneOf"] ?? own["anyOf"])
    .filter((one) => mappingIn(one)["type"] !== "null")
    .sort((a, b) => isList(a) - isList(b));
  const chosen = choices.length > 1 ? { ...own, oneOf: [choices[nth % choices.length]] } : own;
  const { oneOf: _one, anyOf: _any, allOf: _all, ...schema } = flatten(chosen);
  const inner = (one: unknown) => alternative(one, nth, depth + 1);
  return {
    ...schema,
    properties: mapValues(schema.properties, inner),
    items: inner(schema["items"]),
  };
}

function itemOf(written: unknown) {
  const schema = flatten(written);
  return schema.type === "array" ? flatten(schema["items"]) : schema;
}

function fieldsIn(written: unknown, parent?: BodyField): BodyField[] {
  const { type, properties, required, additionalProperties } = itemOf(written);
  if (!["object", ""].includes(type) || parent?.path.length === depthMax) return [];
  const isOpen = Object.keys(properties).length === 0 || (additionalProperties && parent);
  const guessed = isOpen ? { name: undeclared, title: undeclared } : {};
  return Object.entries({ ...guessed, ...properties }).flatMap(([name, one]) => {
    const { type, readOnly } = flatten(one);
    const path = [...(parent?.path ?? []), name];
    const field = {
      name,
      path,
      parent,
      schema: itemOf(one),
      isList: type === "array",
      isRequired: required.includes(name),
    };
    return readOnly === true ? [] : [field, ...fieldsIn(one, field)];
  });
}

/** The fields whose paths occur in a rejection, the outermost fields whose names do, and the unknown fields that it demands. */
export function fieldsNamedIn(body: unknown, { fields }: Variant): BodyField[] {
  const isOfError = (key: unknown) =>
    /^(type|message|url|status|code|title|name|details?|input)$/.test(`${key}`);
  const text = leavesOf(body)
    .map(({ path, value }) => [isOfError(path.at(-1)) ? [] : path, value])
    .join();
  const words = text.match(/[a-z_][\w-]*/gi)?.map(plainName) ?? [];
  const named = new Set(words.flatMap((word, at) => [word, word + words[at + 1]]));
  const known = fields.filter(({ name }) => named.has(plainName(name)));
  const isOutermost = (one: Field) =>
    !known.some(({ name, path }) => name === one.name && path.length < one.path.length);
  const demanded = new Set(
    text.match(/(?<=["'`])[a-z_]\w{0,30}(?=["'`][\w .]{0,20}(required|missing))/gi),
  );
  const unknown = [...demanded]
    .filter((name) => !findField(known, [name]))
    .map((name) => ({ name, path: [name], schema: undeclared, isRequired: false }));
  const hasPath = ({ path }: Field) => named.has(plainName(path.slice(-2).join("")));
  return [...known.filter((one) => isOutermost(one) || hasPath(one)), ...unknown];
}

/** Makes expressions for values, and collects the `unique` arguments that they use. */
function createArguments() {
  const sources: Record<string, Source> = {};
  const labels = new Set(["result", "requestKey"]);
  function add(name: string, expressionOf: (argument: string) => string | undefined) {
    const label = freeName(identifier(name), labels);
    const expression = expressionOf(`value.${label}`);
    if (expression) sources[label] = { name, expression, isReturned: false };
    return expression;
  }
  const unique = (field: Field) => add(field.name, (one) => uniqueExpression(field, one));
  const fromUser = (name: string, value: unknown) =>
    JSON.stringify(value).replace(/"(\\.|[^"\\])*"/g, (text) => {
      const parts = text.split(embed("unique"));
      return (parts[1] && add(name, (one) => parts.join(`" + ${one} + "`))) ?? text;
    });
  return { sources, unique, fromUser };
}

/** `added` has the optional fields to send, besides the variant's focus. */
export function buildAttempt(
  target: Target,
  { schema, fields, focus, isMarked }: Variant,
  added: readonly BodyField[],
  { endpoints, learned, query, supplied }: Application,
): Attempt {
  const { endpoint, variable, owner } = target;
  const needs = [...target.needs];
  const { sources, unique, fromUser } = createArguments();
  const names = parametersIn(endpoint.path);
  const ids = names.map((name, at) => {
    const parameter = endpoint.parameters.find((one) => one["name"] === name);
    const schema = flatten({ type: "string", ...mappingIn(parameter?.["schema"] ?? parameter) });
    return target.ids[at] ?? unique({ name, schema, path: [], isRequired: true }) ?? "null";
  });

  function expressionOf(field: BodyField): string | undefined {
    const { name, schema } = field;
    if ("value" in field) return fromUser(name, field.value);
    if (schema.type === "object") return undefined;
    const inPath = ids[names.map(plainName).indexOf(plainName(name))];
    if (inPath) return inPath;
    // A creation with the id of a supplied object could overwrite it.
    const isItemId = itemEndpoint(endpoints, endpoint)?.path.includes(`{${name}}`);
    if (Object.hasOwn(supplied, name) && !isItemId) return fromUser(name, supplied[name]);
    if (field === focus && isMarked) return unique(field);
    if (field === focus && schema.type === "boolean") return `${schema["default"] !== true}`;
    // An update repeats what identifies the object, such as its id, its type and its version.
    const isKept = field !== focus && owner?.places.has(endpoint.shape);
    const [kept] = owner && isKept ? sourcesNamed(owner, [name]) : [];
    if (kept) return kept;
    const reference = findReference(
      /^(id|key)s$/.test(name) ? nounOf(endpoint) : name,
      learned,
      needs,
    );
    if (reference) {
      const [write, id] = reference;
      needs.push(write);
      const isNumber = sourcesIn(id, write)[0]?.[1].isNumber;
      return isNumber && schema.type === "string" ? `${id}?.toString()` : id;
    }
    const bare = plainName(name).replace(plainName(nounOf(endpoint)), "");
    const isUnique = schema === undeclared || oftenUnique.test(bare || "name");
    return isUnique ? unique(field) : undefined;
  }

  const withParents = (one?: BodyField): BodyField[] =>
    one ? [one, ...withParents(one.parent)] : [];
  const wanted = [focus, ...added].flatMap(withParents);
  const isEmptied = (field: BodyField) =>
    added.some((one) => "value" in one && one !== field && one.name === field.path[0]);
  const isSent = (one?: BodyField): boolean =>
    !one || (!isEmptied(one) && (wanted.includes(one) || (one.isRequired && isSent(one.parent))));
  const given = [...new Set([...fields, ...added])].filter(isSent).map((field) => {
    const expression = expressionOf(field) ?? "";
    return [field, expression && field.isList ? `[${expression}]` : expression] as const;
  });
  const shaped = { ...endpoint, body: endpoint.body && { ...endpoint.body, schema } };
  const built = buildRequest(shaped, { ids, query, fields: new Map(given), notes: new Set() });
  const { args, ...request } = withRequestKey({
    ...built,
    args: mapValues(sources, () => "unique"),
  });
  return { variable, needs: withNeeds(needs), args, request, sources };
}
