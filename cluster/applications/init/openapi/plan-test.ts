import { InputError } from "../../../interfaces/errors.ts";
import { shortLine } from "../quote.ts";
import type { PlannedJourney } from "../steps.ts";
import { harmfulWords, wordsOf } from "../words.ts";
import { actionsMax, actionsOf, isVague, routeJourneys } from "./actions.ts";
import { type Endpoint, labelOf, listEndpoints, nounOf, sendableTypes } from "./endpoints.ts";
import { Journey, type JourneyOptions } from "./journey.ts";
import { hasPassword, inferLogin, type Login } from "./login.ts";
import type { Description } from "./read-description.ts";
import { readsAround } from "./reads-around.ts";
import { findResources, type Resource } from "./resources.ts";

/** The test for a description. Each selected operation is either used or left out with a reason. */
export type Plan = {
  readonly login: Login;
  readonly journeys: readonly PlannedJourney[];
  /** The entries of `explore.reads`. */
  readonly reads: readonly unknown[];
  readonly notes: readonly string[];
  /** Methods and paths, by reason. */
  readonly leftOut: ReadonlyMap<string, readonly string[]>;
  readonly usedCount: number;
  readonly totalCount: number;
};

/** More journeys make a long file, and leave each operation few calls during a fault. */
const journeysMax = 5;

const reasons = {
  surplus: `Beyond the first ${journeysMax} resources, or their first ${actionsMax} actions (select them with --paths)`,
  harmful: "Could break the test, by changing its users, its credentials or the server",
  orphan: "No operation was found that creates the object in the path",
  unpaired: "No GET was found that shows the effect",
  vague:
    "The description does not say which fields the action needs (use --learn, or name it in --paths)",
  unmarked: "The update has no text field that the read returns",
  unsendable: "The body is neither a JSON object nor a URL-encoded form",
  deprecated: "Deprecated",
  read: "Reads that check no write",
};

/** `paths` selects resources by a path of theirs, in which a final `*` matches any rest. Throws an `InputError` if one matches nothing. */
export function planTest({ root, notes: unresolved }: Description, paths: readonly string[]): Plan {
  const endpoints = listEndpoints(root);
  const selected = new Set(
    paths.length === 0 ? endpoints : paths.flatMap((path) => select(endpoints, path)),
  );
  const notes = new Set<string>();
  const login = inferLogin(root, endpoints, notes);
  const excluded = new Map(
    endpoints.map((one) => [one, whyExcluded(one, Object.keys(login).length > 0)]),
  );
  const resources = findResources(endpoints.filter((one) => excluded.get(one) === undefined));
  const options = { resources, query: login.query ?? [] };
  const taken = new Set([...resources.map(({ create }) => create), ...(login.endpoints ?? [])]);
  const writes = endpoints.filter(({ method }) => method !== "GET" && method !== "DELETE");
  const candidates = writes.filter(
    (one) => !excluded.get(one) && !taken.has(one) && !one.shape.endsWith("{}"),
  );
  const isNamed = ({ path, base }: Endpoint) => paths.includes(path) || paths.includes(base + path);
  for (const one of candidates) if (isVague(one) && !isNamed(one)) excluded.set(one, reasons.vague);
  const others = candidates.filter((one) => !excluded.get(one));
  const actions = new Map(resources.map((one) => [one, actionsOf(one, others)]));
  const drafts = resources
    .filter((one) =>
      [one.create, one.read, ...(actions.get(one) ?? [])].some((one) => selected.has(one)),
    )
    .map((resource) => new Journey(resource, { ...options, names: new Set() }));
  const [names, most] = [new Set<string>(), paths.length === 0 ? journeysMax : undefined];
  const journeys = rank(
    drafts.filter(({ steps }) => steps.length > 0),
    endpoints,
  )
    .slice(0, most)
    .flatMap(({ resource }) =>
      journeysOf(resource, actions.get(resource) ?? [], selected, { ...options, names }),
    );
  const ofResources = [...actions.values()].flat();
  const routes = routeJourneys(
    others.filter((one) => selected.has(one) && !ofResources.includes(one)),
    { ...options, endpoints, names, notes, hasUsers: login.users !== undefined },
  ).slice(0, most);
  const all = [...journeys, ...routes];
  if (routes[0] || journeys.some(({ name, resource }) => name !== resource.noun))
    notes.add("Check the order of the actions in each `explore…` journey. One may block another.");

  for (const { resource, steps, endpoints: possible } of drafts) {
    const { create, updates, remove } = resource;
    const own = actions.get(resource) ?? [];
    for (const one of [create, ...updates, ...(remove ? [remove] : []), ...own]) {
      const reason = possible.has(one) || own.includes(one) ? reasons.surplus : reasons.unmarked;
      excluded.set(one, steps.length === 0 ? reasons.orphan : reason);
    }
  }
  const used = new Set([...all.flatMap((one) => [...one.endpoints]), ...(login.endpoints ?? [])]);
  const reads = [
    ...journeys
      .flatMap(({ objects }) => objects)
      .flatMap((one) => readsAround(one, endpoints, login.query)),
    ...routes.flatMap((one) => one.reads),
  ];
  return {
    login,
    reads: [...new Map(reads.map((one) => [JSON.stringify(one), one])).values()],
    journeys: all,
    notes: [...new Set([...notes, ...journeys.flatMap((one) => [...one.notes]), ...unresolved])],
    leftOut: byReason(
      [...selected].filter((one) => !used.has(one)),
      excluded,
      endpoints,
    ),
    usedCount: endpoints.filter((one) => used.has(one)).length,
    totalCount: endpoints.length,
  };
}

/** The journey that checks a resource, and one with its actions. Those that `--paths` names replace the others. */
function journeysOf(
  resource: Resource,
  actions: readonly Endpoint[],
  selected: ReadonlySet<Endpoint>,
  options: JourneyOptions,
): Journey[] {
  const named = actions.filter((one) => selected.has(one));
  const doubtsOf = (one: Endpoint) =>
    new Journey(resource, { ...options, names: new Set() }, [one]).notes.size;
  const wanted = named[0] ? named : actions;
  const best = wanted.toSorted((a, b) => doubtsOf(a) - doubtsOf(b)).slice(0, actionsMax);
  const chosen = wanted.filter((one) => best.includes(one));
  return [
    new Journey(resource, options),
    ...(chosen[0] ? [new Journey(resource, options, chosen)] : []),
  ];
}

function byReason(
  unused: readonly Endpoint[],
  excluded: ReadonlyMap<Endpoint, string | undefined>,
  endpoints: readonly Endpoint[],
): Plan["leftOut"] {
  const readable = new Set(
    endpoints.filter(({ method }) => method === "GET").map(({ shape }) => shape),
  );
  const leftOut = new Map(Object.values(reasons).map((reason) => [reason, [] as string[]]));
  for (const one of unused) {
    const ofWrite =
      one.shape.endsWith("{}") && readable.has(one.shape) ? reasons.orphan : reasons.unpaired;
    leftOut
      .get(excluded.get(one) ?? (one.method === "GET" ? reasons.read : ofWrite))
      ?.push(labelOf(one));
  }
  return leftOut;
}

export function select(endpoints: readonly Endpoint[], wanted: string): Endpoint[] {
  const matches = (path: string) =>
    wanted.endsWith("*")
      ? path.startsWith(wanted.slice(0, -1))
      : [wanted, `${wanted}/`].includes(path);
  const found = endpoints.filter(({ base, path }) => matches(path) || matches(base + path));
  if (found.length > 0) return found;
  const example = shortLine(endpoints.find(({ method }) => method === "POST")?.path ?? "/orders");
  throw new InputError(
    `--paths: expected a path of the description, such as ${example}, got ${wanted}`,
  );
}

export function whyExcluded(endpoint: Endpoint, hasLogin: boolean): string | undefined {
  const { method, shape } = endpoint;
  if (method === "GET") return undefined;
  const words = wordsOf(shape);
  const noun = nounOf(endpoint).toLowerCase();
  // An account without a password may be a bank account. Without a login, users are ordinary data.
  const isAboutUser =
    /^(user|me|self|session)$/.test(noun) ||
    (noun === "account" && (hasPassword(endpoint) || shape.endsWith("/account")));
  const deletesAll = method === "DELETE" && !shape.includes("{");
  if (harmfulWords.test(words) || deletesAll || (isAboutUser && hasLogin)) return reasons.harmful;
  return whyUnusable(endpoint);
}

export function whyUnusable({ body, written }: Endpoint): string | undefined {
  if (body && !sendableTypes.some((type) => type.test(body.mediaType))) return reasons.unsendable;
  return written["deprecated"] === true ? reasons.deprecated : undefined;
}

/** Journeys that probably work unchanged come first. Among them, a resource with more operations under its path is more central. */
function rank(journeys: readonly Journey[], endpoints: readonly Endpoint[]): Journey[] {
  return journeys
    .map((journey) => {
      const { create, read } = journey.resource;
      const doubts = journey.notes.size + (/admin|hook|mirror/i.test(create.path) ? 1 : 0);
      const size = endpoints.filter(({ shape }) => shape.startsWith(read.shape)).length;
      return { journey, doubts, weight: size / (1 + journey.needed.size) };
    })
    .sort((a, b) => a.doubts - b.doubts || b.weight - a.weight)
    .map(({ journey }) => journey);
}
