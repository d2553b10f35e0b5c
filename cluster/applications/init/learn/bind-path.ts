// For `init system --learn`: fills the parameters of a path from the writes learned so far, or from the values that the user
// supplied in `learn`. A shape is a path without parameter names, such as `/shops/{}`. A place is the shape at which an object
// lives.
import type { Mapping } from "../../../../workloads/src/yaml/yaml-source.ts";
import { type Endpoint, nounOf, parametersIn } from "../openapi/endpoints.ts";
import { plainName } from "../openapi/schema.ts";
import { type Attempt, isOwn, type Write } from "./learned-write.ts";

/** An endpoint with the learned objects that its path names. */
export type Target = {
  readonly endpoint: Endpoint;
  readonly variable: string;
  /** The write that creates the innermost object of the path. */
  readonly owner: Write | undefined;
  readonly needs: readonly Write[];
  /** If the last one is missing, the client chooses it. */
  readonly ids: readonly string[];
};

/** For `/shops/{}/items/{}/tags`: `/shops/{}` and `/shops/{}/items/{}`. */
export function prefixesOf(shape: string): string[] {
  return [...shape.matchAll(/\{\}/g)].map(({ index }) => shape.slice(0, index + 2));
}

/** Some endpoint for the items of a collection. */
export function itemEndpoint(all: readonly Endpoint[], { shape }: Endpoint): Endpoint | undefined {
  return all.find((one) => one.shape.startsWith(`${shape}/{}`));
}

/** The writes with all that they need, in a possible order. */
export function withNeeds(writes: readonly Write[]): Write[] {
  return [...new Set(writes.flatMap((one) => [...one.needs, one]))];
}

/** The expressions for the sources with these names, in the order of the names. */
export function sourcesNamed({ variable, sources }: Attempt, names: readonly string[]): string[] {
  return names.flatMap((name) =>
    Object.entries(sources).flatMap(([label, one]) =>
      plainName(one.name) === plainName(name) ? `${variable}.${label}` : [],
    ),
  );
}

/** The creation that a name such as `folderUid` or `labels` refers to, and the expression for its key. */
export function findReference(
  name: string,
  learned: readonly Write[],
  needs: readonly Write[],
): [Write, string] | undefined {
  const [, noun = "", key = "id"] =
    /^(.+?)(u{0,2}id|name|key|slug|pk)?s?$/.exec(plainName(name)) ?? [];
  const costOf = (one: Write) => withNeeds([...needs, one]).length;
  const kind = noun.replace(/^(owner|member|assignee|author|collaborator)$/, "user");
  const [write] = learned
    .filter((one) => /new|existing/.test(one.verb) && plainName(one.noun) === kind)
    .sort((a, b) => Number(isOwn(b.variable)) - Number(isOwn(a.variable)) || costOf(a) - costOf(b));
  const id =
    write &&
    (sourcesNamed(write, [name, key, noun + key])[0] ?? [...write.places.values()][0]?.at(-1));
  return write && id ? [write, id] : undefined;
}

/** Undefined if an object of the path is neither learned nor supplied. */
export function bindPath(
  endpoint: Endpoint,
  variable: string,
  learned: readonly Write[],
  supplied: Mapping,
): Target | undefined {
  const { method, shape, path, body } = endpoint;
  const [prefixes, names] = [prefixesOf(shape), parametersIn(path)];
  const isSupplied = (place: string) =>
    Object.hasOwn(supplied, names[prefixes.indexOf(place)] ?? "");
  const ownerAt = (place: string) =>
    learned.find((one) => one.places.has(place) && (isOwn(one.variable) || !isSupplied(place)));
  // A deletion also undoes an action such as `PUT /posts/{}/star`.
  const place = [...prefixes, ...(method === "DELETE" ? [shape] : [])].findLast(ownerAt) ?? "";
  const owner = ownerAt(place);
  const [ids, needs] = [[...(owner?.places.get(place) ?? [])], owner ? [owner] : []];
  for (const prefix of prefixes.slice(ids.length)) {
    const [name = "", noun] = [names[ids.length], nounOf({ shape: prefix })];
    const isLast = prefix === shape;
    const reference = findReference(name, learned, needs) ?? findReference(noun, learned, needs);
    const isOwnId = isLast && body !== undefined && reference?.[0].noun === noun;
    const isOverruled = isSupplied(prefix) && !isOwn(reference?.[1]);
    if (reference && !isOwnId && !isOverruled) {
      needs.push(reference[0]);
      ids.push(reference[1]);
    } else if (isSupplied(prefix)) ids.push(JSON.stringify(supplied[name]));
    else if (!isLast || !/POST|PUT/.test(method)) return undefined;
  }
  return { endpoint, variable, owner, ids, needs: withNeeds(needs) };
}
