// For `init system --learn`: finds the GET requests that may show a write. A shape is a path without parameter names, such as
// `/posts/{}`. A place is the shape at which an object lives. An id is "own" if the journey itself creates its object.
import type { Mapping } from "../../../../workloads/src/yaml/yaml-source.ts";
import type { Values } from "../../../systems/clients/http-messages.ts";
import { findValue } from "../find-value.ts";
import { buildRequest } from "../openapi/build-request.ts";
import { type Endpoint, nounOf, parametersIn } from "../openapi/endpoints.ts";
import { aliasesOf } from "../openapi/find-ids.ts";
import { readingOf } from "../openapi/find-in-list.ts";
import type { Resource } from "../openapi/resources.ts";
import { embed, member } from "../quote.ts";
import { objectOf, type Request } from "../steps.ts";
import { prefixesOf, sourcesNamed, type Target } from "./bind-path.ts";
import { checkOfMarks, equalsAt, marksIn } from "./find-checks.ts";
import {
  type Attempt,
  type Check,
  isOwn,
  type Places,
  sourcesIn,
  type Write,
} from "./learned-write.ts";
import { evaluate, type LiveClient } from "./live-client.ts";

/** The running application, its description, and what is known about it so far. */
export type Application = {
  readonly client: LiveClient;
  readonly endpoints: readonly Endpoint[];
  /** What the description suggests. */
  readonly resources: readonly Resource[];
  readonly query: readonly string[];
  /** The key `learn` of the user's file. */
  readonly supplied: Mapping;
  readonly learned: readonly Write[];
};

const readsMax = 6;
const guessesMax = 3;
/** A counter starts again from an earlier number if the newest objects are lost. */
const randomId = /^(?=.{16})(.*\d[a-z]|.*[a-z].*\d-)/i;
/** As in `/posts/by-slug/{slug}`. */
const keyWord = /\/[\w-]*(id|name|slug)$/;

export function lookupOf({ query }: Application, read: Endpoint, ids: readonly string[]): Request {
  return buildRequest(read, { ids, query, notes: new Set() });
}

export function readAt({ endpoints }: Application, shape: string): Endpoint | undefined {
  return endpoints.find((one) => one.method === "GET" && one.shape === shape);
}

/** The parameters of the write's own path. An id that the client chooses is its first argument. */
export function idsOf({ endpoint, ids, variable }: Target, { args }: Attempt): string[] {
  return prefixesOf(endpoint.shape).map(
    (_, at) => ids[at] ?? `${variable}.${Object.keys(args)[0]}`,
  );
}

function knownPlaces(target: Target, attempt: Attempt): Places {
  const ids = idsOf(target, attempt);
  const own = prefixesOf(target.endpoint.shape).map(
    (one, at) => [one, ids.slice(0, at + 1)] as const,
  );
  return new Map([["", []], ...attempt.needs.flatMap(({ places }) => [...places]), ...own]);
}

/** The reads of the journey's objects, nearest first. Other clients could overwrite any other data. */
export function nearbyReads(application: Application, target: Target, attempt: Attempt): Request[] {
  const { shape } = target.endpoint;
  const places = knownPlaces(target, attempt);
  const isAbove = (read: Endpoint) => `${shape}/`.startsWith(`${read.shape}/`);
  const words = new Set(shape.split("/"));
  const nearnessOf = (read: Endpoint) =>
    (isAbove(read) || places.has(read.shape) ? 100 : 0) +
    read.shape.split("/").reduce((sum, word) => sum + (words.has(word) ? 2 : -1), 0);
  return application.endpoints
    .filter((one) => one.method === "GET" && one.path.includes("{"))
    .flatMap((read) => {
      const ids = places.get(prefixesOf(read.shape).at(-1) ?? "");
      return ids?.some(isOwn) ? { read, ids } : [];
    })
    .sort((a, b) => nearnessOf(b.read) - nearnessOf(a.read))
    .slice(0, readsMax)
    .map(({ read, ids }) => lookupOf(application, read, ids));
}

/** Tries the values of a creation in the paths at which its object may live. */
export async function locate(
  application: Application,
  target: Target,
  attempt: Attempt,
  values: Values,
): Promise<{ places: Places; checks: Check[] }> {
  const { endpoint } = target;
  const known = knownPlaces(target, attempt);
  const [places, checks] = [new Map<string, string[]>(), [] as Check[]];
  for (const [shape, user] of possiblePlaces(application, endpoint)) {
    const isInside = shape === `${endpoint.shape}/{}`;
    const collection = isInside ? endpoint.shape : shape.replace(/(\/\{\})+$/, "");
    const parent = known.get(prefixesOf(collection).at(-1) ?? "");
    if (parent === undefined) continue;
    const names = parametersIn(user.path).slice(parent.length, prefixesOf(shape).length);
    const guesses = names
      .slice(0, 2)
      .reduce(
        (all, name) =>
          all.flatMap((ids) =>
            guessIds(name, { ...user, shape }, attempt, values).map((id) => [...ids, id]),
          ),
        [[...parent]],
      );
    const read = readAt(application, shape);
    // A later write will show whether this is right.
    if (guesses[0] && collection.replace(keyWord, "") === endpoint.shape)
      places.set(shape, guesses[0]);
    for (const ids of read ? guesses : []) {
      const lookup = lookupOf(application, read ?? user, ids);
      const response = await application.client.send(lookup, values);
      const found = checkOfMarks(lookup, marksIn(response, attempt, values));
      const id = ids.at(-1) ?? "";
      const path =
        response.isOk &&
        collection === endpoint.shape &&
        findValue(response.body, evaluate(id, values));
      checks.push(...found);
      const isAmbiguous = !randomId.test(`${evaluate(id, values)}`);
      if (path) checks.push({ lookup, expect: equalsAt("body", path, id), by: "id", isAmbiguous });
      if (found.length === 0) continue;
      places.set(shape, ids);
      break;
    }
  }
  return { places, checks };
}

/** The shapes of paths under the creation's or with its noun, likeliest first. Each has an endpoint that names its parameters. */
export function possiblePlaces(
  { endpoints, resources }: Pick<Application, "endpoints" | "resources">,
  creation: Endpoint,
): [string, Endpoint][] {
  const suggested = resources.find(({ create }) => create === creation)?.read.shape;
  const outer = creation.shape.replace(/\/[^/{]+$/, "");
  const rankOf = (shape: string) => {
    const collection = shape.replace(/(\/\{\})+$/, "");
    return [
      shape === suggested,
      collection === creation.shape,
      collection.replace(keyWord, "") === creation.shape,
      nounOf({ shape }) === nounOf(creation),
      // As for `POST /posts/import`.
      collection.replace(keyWord, "") === outer,
    ].indexOf(true);
  };
  const all = endpoints.flatMap((one) =>
    prefixesOf(one.shape).map((shape) => [shape, one] as const),
  );
  return [...new Map(all)]
    .filter(([shape]) => rankOf(shape) >= 0)
    .sort(([a], [b]) => rankOf(a) - rankOf(b))
    .slice(0, readsMax);
}

export function guessIds(name: string, read: Endpoint, attempt: Attempt, values: Values): string[] {
  const names = Object.values(attempt.sources).map((one) => one.name);
  const likely = [
    name,
    ...aliasesOf(name, read, ""),
    ...names.filter((one) => /(id|key|name|slug)$/i.test(one)),
    ...names,
  ];
  const seen = new Set<string>();
  return [...new Set(sourcesNamed(attempt, likely))]
    .filter((id) => {
      const text = `${evaluate(id, values)}`;
      return /^\w[\w.:@~-]*$/.test(text) && !seen.has(text) && seen.add(text);
    })
    .slice(0, guessesMax);
}

/** `eventually.find`, if the lookup needs an id of the server and the collection lists it. */
export async function learnFind(
  application: Application,
  { endpoint: { shape }, ids }: Target,
  write: Write,
  values: Values,
): Promise<object | undefined> {
  const [endpoint, needed] = [readAt(application, shape), sourcesIn(write.lookup, write)];
  if (endpoint === undefined || !needed.some(([, one]) => one.isReturned)) return undefined;
  const readingAt = (path: string[]) =>
    readingOf({ endpoint, path, fields: [] }, { ids, query: application.query, notes: new Set() });
  const response = await application.client.send(readingAt([]), { ...values, page: 1, offset: 0 });
  const [path = [], text = ""] = marksIn(response, write, values)[0] ?? [];
  const at = path.findIndex((step) => typeof step === "number");
  const item = evaluate(member("body", path.slice(0, at + 1)), response);
  const result = needed.flatMap(([label, { name }]) => {
    const id = evaluate(`${write.variable}.${label}`, values);
    const place = Object(item)[name] === id ? [name] : findValue(item, id);
    return place ? [[label, member("item", place)] as const] : [];
  });
  if (at < 0 || result.length < needed.length) return undefined;
  const where = embed(equalsAt("item", path.slice(at + 1), text));
  return { ...readingAt(path.slice(0, at).map(String)), where, result: embed(objectOf(result)) };
}
