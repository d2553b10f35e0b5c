import { mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { identifier } from "../quote.ts";
import { creationVerb, referredNoun } from "../words.ts";
import {
  type Endpoint,
  exampleOf,
  nounOf,
  parametersIn,
  pathOfUrl,
  pathParameter,
} from "./endpoints.ts";
import { findIds, type Id, locationOf, type Pair } from "./find-ids.ts";
import { unescapePointer } from "./resolve-refs.ts";
import { type Field, findField, flatten, plainName, textIn } from "./schema.ts";

/** A kind of object, with the operations that create, read, update and delete one. */
export type Resource = {
  readonly noun: string;
  readonly create: Endpoint;
  readonly read: Endpoint;
  /** The GET of the collection. Its path has the parameters of the creation. */
  readonly list: Endpoint | undefined;
  readonly updates: readonly Endpoint[];
  readonly remove: Endpoint | undefined;
  readonly ids: readonly Id[];
};

/** Pairs each creation with at most one read. Stronger evidence comes first. */
export function findResources(endpoints: readonly Endpoint[]): Resource[] {
  const byShape = new Map(endpoints.map((one) => [`${one.method} ${one.shape}`, one]));
  const at = (method: string, shape: string) => byShape.get(`${method} ${shape}`);
  const reads = endpoints.filter(readsOneObject);
  const posts = endpoints
    .filter(({ method, shape }) => method === "POST" && !shape.endsWith("{}"))
    .sort((a, b) => parametersIn(a.path).length - parametersIn(b.path).length);
  const pairBy = (creationOf: (read: Endpoint) => Endpoint | undefined): Pair[] =>
    reads.flatMap((read) => [creationOf(read) ?? []].flat().map((create) => ({ create, read })));
  const pairs = [
    ...posts.flatMap((create) => linkedPairs(create, reads)),
    ...posts.flatMap((create) => locatedPairs(create, reads)),
    ...pairBy(({ shape }) => at("POST", shape.replace(/(\/\{\})+$/, ""))),
    ...pairBy((read) => posts.find((create) => returnsSameObject(create, read))),
    ...pairBy(({ shape }) =>
      [at("POST", shape), at("PUT", shape)].find(
        (one) => one && createsInPlace(one) && !endsWithParent(one, posts),
      ),
    ),
  ];
  const taken = new Set<Endpoint>();
  return pairs.flatMap((pair) => {
    const { create, read } = pair;
    const ids = taken.has(create) || taken.has(read) ? undefined : findIds(pair);
    if (ids === undefined) return [];
    taken.add(create).add(read);
    const updates = ["PUT", "PATCH", "POST"]
      .flatMap((method) => at(method, read.shape) ?? [])
      .filter((one) => one.method !== "POST" || /update/i.test(titleOf(one)));
    return {
      noun: identifier(nounOf(read)),
      create,
      read,
      list: at("GET", create.shape.replace(creationVerb, "")),
      updates,
      remove: at("DELETE", read.shape),
      ids,
    };
  });
}

function readsOneObject({ method, shape, returned }: Endpoint): boolean {
  const isPage = findField(returned, ["id", "name", "data", "results"])?.schema.type === "array";
  return method === "GET" && shape.endsWith("{}") && !isPage;
}

function titleOf({ written }: Endpoint): string {
  return `${textIn(written["operationId"])} ${textIn(written["summary"])}`;
}

function linkedPairs(create: Endpoint, reads: readonly Endpoint[]): Pair[] {
  const links = Object.values(mappingIn(create.response["links"] ?? create.response["x-links"]));
  const own = reads.find(({ shape }) => links.length > 0 && shape === `${create.shape}/{}`);
  return links.map(mappingIn).flatMap(({ operationId = null, operationRef, parameters }) => {
    const target = unescapePointer(textIn(operationRef)).replace(/%7B(\w*)%7D/gi, "{$1}");
    // A link can also lead to a related object, such as the customer of an order.
    return (own ? [own] : reads)
      .filter(
        ({ written, path }) =>
          written["operationId"] === operationId || target === `#/paths/${path}/get`,
      )
      .map((read) => ({ create, read, link: mappingIn(parameters) }));
  });
}

/** The example of a `Location` header can show that the object lives under another path. */
function locatedPairs(create: Endpoint, reads: readonly Endpoint[]): Pair[] {
  const header = locationOf(create) ?? {};
  const example = textIn(exampleOf(header) ?? flatten(header["schema"])["example"]);
  if (example === "") return [];
  const target = pathOfUrl(example)
    .replace(pathParameter, "{}")
    .replace(/[^/]+\/?$/, "{}");
  return reads
    .filter(({ base, shape }) => target === shape || target === base + shape)
    .map((read) => ({ create, read }));
}

/** As with `POST /user/repos` and `GET /repos/{owner}/{repo}`. */
function returnsSameObject(create: Endpoint, read: Endpoint): boolean {
  const [first] = read.returned;
  if (first === undefined || first.schema !== create.returned[0]?.schema) return false;
  return (
    nounOf(create) === nounOf(read) || create.shape.replace(creationVerb, "/{}") === read.shape
  );
}

/** Without such a sign, a write to an object's path only changes an object that exists. */
function createsInPlace(endpoint: Endpoint): boolean {
  return (
    "201" in mappingIn(endpoint.written["responses"]) || /create|upsert/i.test(titleOf(endpoint))
  );
}

/** As in `POST /pond/{gardenId}`, where another operation creates gardens. */
function endsWithParent(endpoint: Endpoint, creations: readonly Endpoint[]): boolean {
  const noun = plainName(parametersIn(endpoint.path).at(-1) ?? "").replace(/(uu)?id$/, "");
  const isNamed = (one: Endpoint) => plainName(nounOf(one)) === noun;
  return (
    endpoint.shape.endsWith("{}") &&
    !plainName(nounOf(endpoint)).endsWith(noun) &&
    creations.some(isNamed)
  );
}

/** The shape of the object that must exist before a creation, or "" if its path names none. */
export function parentShapeOf({ create, read }: Resource): string {
  const shape = create.shape === read.shape ? create.shape.slice(0, -2) : create.shape;
  return shape.slice(0, shape.lastIndexOf("}") + 1);
}

/** The resource that a foreign key such as `author_id` refers to. */
export function findReferenced(key: Field, resources: readonly Resource[]): Resource | undefined {
  const { type, format } = key.schema;
  const isId = referredNoun(key.name) || type === "integer" || format === "uuid";
  const noun = plainName(key.name).replace(/(uu)?id$/, "");
  return isId ? resources.find((one) => plainName(one.noun) === noun) : undefined;
}
