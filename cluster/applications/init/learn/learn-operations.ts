import { setTimeout as sleep } from "node:timers/promises";
import { isMapping, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { InferredOperations } from "../application-template.ts";
import { comment, formatJourneys, formatYaml } from "../format-steps.ts";
import { buildRequest } from "../openapi/build-request.ts";
import { type Endpoint, labelOf, listEndpoints } from "../openapi/endpoints.ts";
import { inferLogin } from "../openapi/login.ts";
import { select, whyExcluded, whyUnusable } from "../openapi/plan-test.ts";
import type { Description } from "../openapi/read-description.ts";
import { findResources, type Resource } from "../openapi/resources.ts";
import { shortLine } from "../quote.ts";
import type { Request } from "../steps.ts";
import { bindPath, prefixesOf, type Target } from "./bind-path.ts";
import { confirmTogether } from "./confirm.ts";
import { findExisting } from "./find-existing.ts";
import type { Application } from "./find-reads.ts";
import { learnLogin, type Open } from "./learn-login.ts";
import { type Failure, reasons, WriteLearner } from "./learn-write.ts";
import { isOwn, journeyOf, variableOf, type Write } from "./learned-write.ts";
import { awaitingRestarts, type LiveClient } from "./live-client.ts";
import { mayCreate, mayOverwrite, sparesAccounts } from "./may-send.ts";
import { sharedJourneys } from "./shared-journeys.ts";

export type LearnOptions = {
  readonly paths: readonly string[];
  /** The keys that the user wrote. */
  readonly given: Mapping;
  /** Whether a store is a server that Whitewater did not start, and so may have the user's data. */
  readonly hasKeptStore?: boolean;
  readonly startMs: number;
  readonly open: Open;
  readonly onProgress: (line: string) => void;
};

type Outcomes = Map<Endpoint, Write | Failure>;

const probesMax = 6;
const unusedId = "987654321";

/** Sends the writes of a description to the running application, and returns the part of a system file that worked. */
export async function learnOperations(
  { root, notes }: Description,
  options: LearnOptions,
): Promise<InferredOperations> {
  const { paths, given, open, onProgress } = options;
  const endpoints = listEndpoints(root);
  const resources = findResources(endpoints);
  const writes = selectWrites(endpoints, resources, paths);
  const guess = inferLogin(root, endpoints, new Set());
  const supplied = suppliedIn(given, endpoints);
  const isRisky = (one: Endpoint) =>
    options.hasKeptStore === true &&
    !paths.includes(one.path) &&
    mayOverwrite({ endpoints, resources }, one);
  const allowed = writes.filter((one) => !isRisky(one));
  const probes = chooseProbes({ endpoints, resources }, allowed);
  const probesWith = (query: readonly string[]) =>
    probes.map((one) =>
      buildRequest(one, { ids: prefixesOf(one.shape).fill(unusedId), query, notes: new Set() }),
    );
  onProgress("learning the login");
  await untilRouted(open({}), probesWith([]), options.startMs);
  const login = await learnLogin({ open, root, guess, given, probesWith });
  const hasLogin = [login, guess, given].some((one) =>
    ["users", "auth", "headers", "query"].some((key) => key in one),
  );
  const application = {
    client: awaitingRestarts(open(login), options.startMs),
    endpoints,
    resources,
    supplied,
    query: login.query ?? [],
  };
  // Creating an account may replace the cookie of the client's session.
  const carriers = JSON.stringify([login.headers, login.query, given["headers"]]);
  const hasToken =
    /authorization|secret\.|\{token/i.test(carriers) && !/[cx]srf|nonce/i.test(carriers);
  const isSafe = (target: Target) =>
    !whyExcluded(target.endpoint, hasLogin) || (hasToken && sparesAccounts(application, target));
  const usable = allowed.filter((one) => !whyUnusable(one));
  const outcomes = await learnWrites(application, usable, isSafe, onProgress);
  onProgress(`confirming ${learnedIn(outcomes).length} checks together`);
  await dropUnconfirmed(application.client, outcomes);
  const taken = new Set<string>();
  const learned = learnedIn(outcomes);
  const journeys = learned.map((write) => journeyOf(write, taken));
  const actions = [...outcomes.values()]
    .flatMap((one) => ("reason" in one && one.action) || [])
    .filter(({ needs }) => needs.every((one) => learned.includes(one) || !isOwn(one.variable)));
  const shared = await sharedJourneys({ ...application, learned }, actions, taken);
  journeys.push(...shared);
  const reads = journeys.flatMap((one) => one.reads);
  const groups = groupUnchecked(
    writes,
    outcomes,
    shared.flatMap(({ all }) => all),
    (one) => whyExcluded(one, hasLogin) ?? reasons[isRisky(one) ? "bulk" : "orphan"],
  );
  return {
    login: comment("To do:", notes) + formatYaml({ users: login.users, headers: login.headers }),
    operations: journeys[0] && formatJourneys(journeys, reads),
    hasFailed: journeys.length === 0,
    leftOut: comment("These writes of the description have no check.", groups.flat()),
    advice: [
      `${learned.length} of the ${writes.length} writes succeeded and are checked.${groups[0] ? " The end of the file lists the others." : ""}`,
      ...groups.map(([title]) => `  ${title}`),
    ],
  };
}

/** The writes without a check. Each group has a title and its lines. */
function groupUnchecked(
  writes: readonly Endpoint[],
  outcomes: Outcomes,
  explored: readonly Write[],
  whyUnsent: (endpoint: Endpoint) => string,
): string[][] {
  const leftOut = new Map<string, string[]>();
  for (const endpoint of writes) {
    const outcome = outcomes.get(endpoint);
    if (outcome && "lookup" in outcome) continue;
    const reason = outcome
      ? reasons[outcome.action && explored.includes(outcome.action) ? "explored" : outcome.reason]
      : whyUnsent(endpoint);
    const detail = outcome?.detail ? `: ${outcome.detail}` : "";
    leftOut.getOrInsert(reason, []).push(`  ${labelOf(endpoint)}${detail}`);
  }
  return [...leftOut].map(([reason, lines]) => [`${reason}: ${lines.length}`, ...lines]);
}

/** The key `learn` of the user's file. Throws an `InputError` for an entry that fits no write. */
function suppliedIn(given: Mapping, endpoints: readonly Endpoint[]): Mapping {
  const supplied = mappingIn(given["learn"]);
  for (const [key, value] of Object.entries(supplied)) {
    if (/\$\{(?!unique\})/.test(JSON.stringify(value)))
      throw new InputError(`learn: ${key} can have no other expression than \${unique}`);
    const isWrite = endpoints.some((one) => one.body && labelOf(one) === key);
    if (key.includes("/") && !(isWrite && isMapping(value)))
      throw new InputError(
        `learn: expected a write of the description and fields of its body, as in \`POST /orders: { size: 1 }\`, got ${key}`,
      );
  }
  return supplied;
}

/** Harmless requests that probably need a login. */
function chooseProbes(
  described: Pick<Application, "endpoints" | "resources">,
  writes: readonly Endpoint[],
): Endpoint[] {
  const safe = writes.filter((one) => !whyExcluded(one, true));
  const reads = described.endpoints.filter(
    ({ method, shape }) => method === "GET" && safe.some((one) => one.shape.startsWith(shape)),
  );
  const isFixed = ({ shape }: Endpoint) => !shape.includes("{");
  const creations = safe.filter((one) => !isFixed(one) || mayCreate(described, one));
  const fixed = [reads, creations].flatMap((some) => some.filter(isFixed).slice(0, probesMax));
  return fixed.length > 0 ? fixed : [reads, creations].flatMap((some) => some.slice(0, probesMax));
}

/** A proxy accepts connections before it has a route to the application. */
async function untilRouted(client: LiveClient, probes: readonly Request[], withinMs: number) {
  const untilMs = performance.now() + withinMs;
  while (probes.length > 0 && performance.now() < untilMs) {
    for (const probe of probes) {
      const { status } = await client.send(probe);
      if (status === 404 ? probe.http.includes(unusedId) : ![0, 502, 503, 504].includes(status))
        return;
    }
    await sleep(200);
  }
}

/** A path also selects the writes to its items, and the creations of its parents. */
function selectWrites(
  endpoints: readonly Endpoint[],
  resources: readonly Resource[],
  paths: readonly string[],
): Endpoint[] {
  const chosen = paths.length === 0 ? endpoints : paths.flatMap((one) => select(endpoints, one));
  const shapes = new Set(chosen.flatMap(({ shape }) => [shape, `${shape}/{}`]));
  const parents = new Set(chosen.flatMap(({ shape }) => prefixesOf(shape)));
  const creations = resources.flatMap(({ create, read }) =>
    parents.has(read.shape) ? create : [],
  );
  return endpoints.filter(
    (one) => one.method !== "GET" && (shapes.has(one.shape) || creations.includes(one)),
  );
}

function learnedIn(outcomes: Outcomes): Write[] {
  return [...outcomes.values()].filter((one) => "lookup" in one);
}

async function learnWrites(
  application: Omit<Application, "learned">,
  writes: readonly Endpoint[],
  isSafe: (target: Target) => boolean,
  onProgress: LearnOptions["onProgress"],
): Promise<Outcomes> {
  const outcomes: Outcomes = new Map();
  const rankOf = ({ method, shape }: Endpoint) =>
    4 * prefixesOf(shape).length + ["POST", "PUT", "PATCH", "DELETE"].indexOf(method);
  const ordered = writes.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || a.shape.length - b.shape.length,
  );
  const tried = new Set<string>();

  async function learnWith(existing: readonly Write[]): Promise<void> {
    const count = tried.size;
    for (const [at, endpoint] of ordered.entries()) {
      const own = learnedIn(outcomes);
      if (own.some(({ variable }) => variable === variableOf(at))) continue;
      const learned = [...own, ...existing];
      // `POST /users/{name}` may need a new name, although another write creates users too.
      for (const parents of [
        learned,
        learned.filter(({ places }) => !places.has(endpoint.shape)),
      ]) {
        const target = bindPath(endpoint, variableOf(at), parents, application.supplied);
        const learner =
          target && isSafe(target) && new WriteLearner({ ...application, learned }, target);
        if (!learner || tried.has(learner.inputs)) continue;
        tried.add(learner.inputs);
        onProgress(
          `learning write ${at + 1} of ${writes.length}, ${own.length} checked: ${shortLine(labelOf(endpoint))}`,
        );
        const outcome = await learner.learn();
        if ("reason" in outcome && parents !== learned) continue;
        // The order of the map decides which creation later writes use.
        outcomes.delete(endpoint);
        outcomes.set(endpoint, outcome);
        if ("lookup" in outcome) break;
      }
    }
    // A write gets another turn once an object that it can refer to has been learned.
    if (tried.size > count) await learnWith(existing);
  }

  // A run starts without the objects of the learning, so the lists are read first.
  const found = await findExisting({ ...application, learned: [] });
  await learnWith([]);
  const filled = [...outcomes].flatMap(([{ method, shape }, one]) =>
    method === "POST" && ("lookup" in one || one.reason === "unchecked") ? `${shape}/{}` : [],
  );
  await learnWith(found.filter(({ places }) => !filled.some((shape) => places.has(shape))));
  return outcomes;
}

async function dropUnconfirmed(client: LiveClient, outcomes: Outcomes): Promise<void> {
  const failed = await confirmTogether(client, learnedIn(outcomes));
  for (const [endpoint, one] of outcomes) {
    if ("reason" in one) continue;
    const detail =
      failed.get(one) ||
      (one.isAmbiguous && "only its id shows it, and the application could reuse that id") ||
      (one.needs.some((step) => failed.has(step)) && "it needs a step that was left out");
    if (detail) outcomes.set(endpoint, { reason: "unchecked", detail });
  }
}
