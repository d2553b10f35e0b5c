import { setTimeout as sleep } from "node:timers/promises";
import type { Mapping } from "../../../workloads/yaml/yaml-source.ts";
import type { InferredOperations } from "../application-template.ts";
import { comment, formatJourneys, formatYaml } from "../format-steps.ts";
import { buildRequest } from "../openapi/build-request.ts";
import { type Endpoint, labelOf, listEndpoints } from "../openapi/endpoints.ts";
import { inferLogin } from "../openapi/login.ts";
import { select, whyExcluded } from "../openapi/plan-test.ts";
import type { Description } from "../openapi/read-description.ts";
import { findResources, type Resource } from "../openapi/resources.ts";
import { shortLine } from "../quote.ts";
import type { Request } from "../steps.ts";
import { bindPath, prefixesOf } from "./bind-path.ts";
import { confirmTogether } from "./confirm.ts";
import type { Application } from "./find-reads.ts";
import { learnLogin, type Open } from "./learn-login.ts";
import { type Failure, WriteLearner } from "./learn-write.ts";
import { journeyOf, variableOf, type Write } from "./learned-write.ts";
import type { LiveClient } from "./live-client.ts";

export type LearnOptions = {
  readonly paths: readonly string[];
  /** The keys that the user wrote. */
  readonly given: Mapping;
  readonly startMs: number;
  readonly open: Open;
  readonly onProgress: (line: string) => void;
};

type Outcomes = Map<Endpoint, Write | Failure>;

const probesMax = 6;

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
  const fixed = endpoints.filter((one) => !one.path.includes("{") && !whyExcluded(one, true));
  const near = fixed.filter(({ shape }) =>
    writes.some((one) => !whyExcluded(one, true) && one.shape.startsWith(shape)),
  );
  const probes = [
    ...near.filter(({ method }) => method === "GET").slice(0, probesMax),
    ...near.filter((one) => one.method === "POST" && writes.includes(one)).slice(0, probesMax),
  ];
  const probesWith = (query: readonly string[]) =>
    probes.map((one) => buildRequest(one, { query, notes: new Set() }));
  onProgress("learning the login");
  await untilRouted(open({}), probesWith([]), options.startMs);
  const login = await learnLogin({ open, root, guess, given, probesWith });
  const hasLogin = [login, guess, given].some((one) =>
    ["users", "auth", "headers", "query"].some((key) => key in one),
  );
  const safe = writes.filter((one) => !whyExcluded(one, hasLogin));
  const application = { client: open(login), endpoints, resources, query: login.query ?? [] };
  const outcomes = await learnWrites(application, safe, onProgress);
  const taken = new Set<string>();
  const journeys = learnedIn(outcomes).map((write) => journeyOf(write, taken));
  const leftOut = new Map<string, string[]>();
  for (const endpoint of writes) {
    const outcome = outcomes.get(endpoint);
    if (outcome && "lookup" in outcome) continue;
    const ofSent = outcome?.hasSucceeded ? "Succeeded, but no read checks it" : "Rejected";
    const reason = outcome
      ? ofSent
      : (whyExcluded(endpoint, hasLogin) ?? "No checked write creates the object in the path");
    leftOut.set(reason, [
      ...(leftOut.get(reason) ?? []),
      `  ${labelOf(endpoint)}${outcome ? `: ${outcome.detail}` : ""}`,
    ]);
  }
  const groups = [...leftOut].map(([reason, lines]) => [`${reason}: ${lines.length}`, ...lines]);
  return {
    login: comment("To do:", notes) + formatYaml({ users: login.users, headers: login.headers }),
    operations:
      journeys[0] && formatJourneys(journeys, [...new Set(journeys.map(({ read }) => read))]),
    leftOut: comment("These writes of the description were left out.", groups.flat()),
    advice: [
      `${journeys.length} of the ${writes.length} writes succeeded and are checked.${groups[0] ? " The end of the file lists the others." : ""}`,
      ...groups.map(([title]) => `  ${title}`),
    ],
  };
}

/** A proxy accepts connections before it has a route to the application. */
async function untilRouted(client: LiveClient, probes: readonly Request[], withinMs: number) {
  const untilMs = performance.now() + withinMs;
  while (probes.length > 0 && performance.now() < untilMs) {
    for (const probe of probes)
      if (![0, 404, 502, 503, 504].includes((await client.send(probe)).status)) return;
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
  onProgress: LearnOptions["onProgress"],
): Promise<Outcomes> {
  const outcomes: Outcomes = new Map();
  const rankOf = ({ method, shape }: Endpoint) =>
    4 * prefixesOf(shape).length + ["POST", "PUT", "PATCH", "DELETE"].indexOf(method);
  const ordered = writes.toSorted(
    (a, b) => rankOf(a) - rankOf(b) || a.shape.length - b.shape.length,
  );
  const tried = new Set<string>();
  // A write gets another turn once an object that it can refer to has been learned.
  for (let count = -1; count < tried.size; ) {
    count = tried.size;
    for (const [at, endpoint] of ordered.entries()) {
      const learned = learnedIn(outcomes);
      const isDone = learned.some(({ variable }) => variable === variableOf(at));
      const target = !isDone && bindPath(endpoint, variableOf(at), learned);
      const learner = target && new WriteLearner({ ...application, learned }, target);
      if (!learner || tried.has(learner.inputs)) continue;
      tried.add(learner.inputs);
      onProgress(
        `learning write ${at + 1} of ${writes.length}, ${learned.length} checked: ${shortLine(labelOf(endpoint))}`,
      );
      const outcome = await learner.learn();
      // The order of the map decides which creation later writes use.
      outcomes.delete(endpoint);
      outcomes.set(endpoint, outcome);
    }
  }
  onProgress(`confirming ${learnedIn(outcomes).length} checks together`);
  const failed = await confirmTogether(application.client, learnedIn(outcomes));
  for (const [endpoint, one] of outcomes) {
    const detail =
      "lookup" in one &&
      (failed.get(one) ??
        (one.needs.some((step) => failed.has(step)) && "it needs a write that was left out"));
    if (detail) outcomes.set(endpoint, { hasSucceeded: true, detail });
  }
  return outcomes;
}
