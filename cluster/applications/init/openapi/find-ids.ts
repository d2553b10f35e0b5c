// Finds where the id in a read such as `GET /orders/{id}` comes from: the parent's path, the creation's request, or its response.
import { type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { member } from "../quote.ts";
import { type Endpoint, nounOf, parametersIn } from "./endpoints.ts";
import { unescapePointer } from "./resolve-refs.ts";
import {
  type Field,
  fieldsOf,
  findField,
  flatten,
  isResourceName,
  plainName,
  textIn,
} from "./schema.ts";
import { uniqueExpression } from "./unique-value.ts";

/** The source of one parameter in the path of a created object. */
export type Id = { readonly name: string } & (
  | { readonly kind: "parent"; readonly index: number }
  /** The client chooses it. A field with an empty path is a parameter of the creation's path. */
  | { readonly kind: "chosen"; readonly field: Field }
  | { readonly kind: "returned"; readonly expression: string; readonly field?: Field }
);

/** `link` has the parameters of an OpenAPI link from the creation to the read. */
export type Pair = { readonly create: Endpoint; readonly read: Endpoint; readonly link?: Mapping };

const naturalKeys = ["slug", "key", "login", "username", "name"];

/** The source of each parameter in the read's path, or undefined if one is unknown. */
export function findIds(pair: Pair): Id[] | undefined {
  const { create, read, link = {} } = pair;
  const names = parametersIn(read.path);
  const ids = names.map((name, index): Id | undefined => {
    const isLast = index === names.length - 1;
    const parameter = read.parameters.find((one) => one["in"] === "path" && one["name"] === name);
    const schema = flatten(parameter?.["schema"] ?? parameter ?? { type: "string" });
    if (isLast && create.shape === read.shape) {
      return chosenId(name, { name, path: [], schema, isRequired: true });
    }
    const prefix = `${read.shape.split("{}", index + 1).join("{}")}{}`;
    if (create.shape.startsWith(prefix)) return { name, kind: "parent", index };
    return (
      linkedId(name, create, textIn(link[name] ?? link[`path.${name}`])) ??
      namedId(name, pair, isLast ? aliasesOf(name, read, schema.type) : []) ??
      (isLast ? (locationId(name, create) ?? guessedId(name, pair)) : undefined)
    );
  });
  const isComplete = ids.every((id) => id !== undefined);
  return isComplete && ids.some(({ kind }) => kind !== "parent") ? ids : undefined;
}

function chosenId(name: string, field: Field | undefined): Id | undefined {
  return field && uniqueExpression(field, "value") ? { name, kind: "chosen", field } : undefined;
}

/** Reads a runtime expression of OpenAPI, such as `$response.body#/id`. */
function linkedId(name: string, create: Endpoint, expression: string): Id | undefined {
  const [, source, rest = ""] = /^\{?\$(\w+\.\w+)(?:#\/|\.)(.*?)\}?$/.exec(expression) ?? [];
  const path = rest.split("/").map(unescapePointer);
  const isThere = (field: Field) => field.path.join() === path.join();
  const index = parametersIn(create.path).indexOf(rest);
  switch (source) {
    case "response.body": {
      const field = create.returned.find(isThere);
      return { name, kind: "returned", expression: member("body", path), ...(field && { field }) };
    }
    case "response.header":
      return /^location$/i.test(rest)
        ? locationId(name, create)
        : { name, kind: "returned", expression: member("headers", [rest.toLowerCase()]) };
    case "request.body":
      return chosenId(name, create.sent.find(isThere));
    default:
      return source === "request.path" && index >= 0 ? { name, kind: "parent", index } : undefined;
  }
}

/** Other names for the field behind a parameter: `id` for `{petId}`, and `name` for `{repo}`. */
export function aliasesOf(name: string, read: Endpoint, type: string): string[] {
  const noun = plainName(nounOf(read));
  const ending = /(uuid|[gsu]?id|name|slug|key|number|code)$/.exec(
    plainName(name).replace(noun, ""),
  );
  if (ending !== null)
    return [noun + ending[0], ending[0], ...(/id$/.test(ending[0]) ? ["id", "uuid", "pk"] : [])];
  if (name === "index") return ["number", "id"];
  return name === "pk" || findField(read.returned, ["id"])?.schema.type === type
    ? ["id"]
    : [...naturalKeys, "id", "pk"];
}

function namedId(name: string, { create, read }: Pair, aliases: readonly string[]): Id | undefined {
  // Many descriptions omit the response of a creation, which is usually the object.
  const isUndescribed = create.returned.length === 0 && locationOf(create) === undefined;
  const returned = isUndescribed ? read.returned : create.returned;
  for (const alias of [name, ...aliases]) {
    const sent = findField(create.sent, [alias]);
    const outer = findField(returned, [alias]);
    // A schema that requests and responses share often lists an id that only the server sets.
    const isAssigned = outer
      ? alias === "id" || !(sent?.isRequired || isUndescribed)
      : !sent?.isRequired && locationOf(create);
    const chosen = isAssigned ? undefined : chosenId(name, sent);
    if (chosen !== undefined) return chosen;
    const field =
      outer?.schema.type === "object"
        ? findField(fieldsOf(outer.schema, "response", outer.path), [...naturalKeys, "id"])
        : outer;
    if (field)
      return { name, kind: "returned", expression: idIn(member("body", field.path), field), field };
  }
  return undefined;
}

/** The expression for the part of a field that goes into a path. */
export function idIn(expression: string, field: Field): string {
  return isResourceName(field) ? `${expression}?.split('/').at(-1)` : expression;
}

function guessedId(name: string, { create, read }: Pair): Id | undefined {
  const isUndescribed = create.returned.length === 0 && read.returned.length === 0;
  return isUndescribed ? { name, kind: "returned", expression: "body.id" } : undefined;
}

export const locationExpression = "headers.location.split('?')[0].split('/').findLast(Boolean)";

function locationId(name: string, create: Endpoint): Id | undefined {
  return locationOf(create) && { name, kind: "returned", expression: locationExpression };
}

/** The declaration of the response's `Location` header. */
export function locationOf({ response }: Endpoint): Mapping | undefined {
  const header = Object.entries(mappingIn(response["headers"])).find(([name]) =>
    /^location$/i.test(name),
  );
  return header && mappingIn(header[1]);
}
