import * as fc from "fast-check";
import type { Test } from "tap";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { Connections } from "../../clients/connections.ts";
import type { TextRequest } from "../../clients/exchange-text.ts";
import { readKeys } from "../web-application.ts";
import { GeneratedApplication } from "./application.ts";
import { type Played, Player } from "./play.ts";
import { type Shape, type Step, scripts, shapes, systemKeys } from "./scenarios.ts";

type Case = Played & {
  readonly shape: Shape;
  readonly script: readonly Step[];
  readonly paths: readonly string[];
};

/** Reading a system file takes longer than a script. */
const scriptsPerShape = 20;

/** A shape and its scripts depend only on the seed. The requests never reach a socket. */
export async function* casesOf(
  t: Test,
  seeds: Iterable<number>,
  fixed: Partial<Shape> = {},
): AsyncGenerator<Case> {
  const { exchange } = Connections.prototype;
  try {
    for (const seed of seeds) {
      const [drawn] = (await fc.sample(shapes, { seed, numRuns: 1, plugins: [fc.unbiased()] })) as [
        Shape,
      ];
      const shape = { ...drawn, ...fixed };
      const system = readKeys(t, systemKeys(shape));
      for (const script of await fc.sample<readonly Step[]>(scripts, {
        seed: -seed,
        numRuns: scriptsPerShape,
        plugins: [fc.unbiased()],
      })) {
        const application = new GeneratedApplication(shape);
        Connections.prototype.exchange = async (_node, _address, request) =>
          application.serve(request as TextRequest);
        const played = await new Player(shape, system, application).play(script);
        yield { ...played, shape, script, paths: application.paths };
      }
    }
  } finally {
    Connections.prototype.exchange = exchange;
  }
}

const bugOf = ({ script }: Case) => script.find(({ bug }) => bug)?.bug;
const losesSessions = ({ script }: Case) =>
  script.some(({ event }) => event === "lost sessions" || event === "bad token");
const isPassed = ({ result }: Case) => Boolean(result.witnesses?.["all-calls"]);
const classesOf = ({ result }: Case) => result.anomalies.map((one) => one.class);
/** In the other files, no `expect` says what some write must leave behind, as when an overwrite expects only status 200. */
function isComplete({ shape: { quirk, expects, id } }: Case): boolean {
  return (
    quirk !== "no part" && quirk !== "unchecked write" && !(expects === "existence" && id === "key")
  );
}

/** What must never happen. */
const mistakes: Readonly<Record<string, (one: Case) => boolean>> = {
  "a correct application is invalid": (one) => !bugOf(one) && one.result.verdict === "invalid",
  "the reference rejects a correct application": (one) => !bugOf(one) && one.exposed.length > 0,
  "an exposed bug passes": (one) => one.exposed.length > 0 && isPassed(one) && isComplete(one),
  "a request has a missing value": ({ paths }) => paths.some((path) => /null|undefined/.test(path)),
  "a missing id is reported as something else": (one) =>
    bugOf(one) === "no id" && classesOf(one).some((name) => name !== "missing-result"),
  "a missing id passes": (one) =>
    isPassed(one) &&
    one.sent.some(
      ({ bug, reached, outcome, end }) =>
        bug && reached && outcome !== "dropped" && end?.value === null,
    ),
  "a duplicate is reported without one": (one) =>
    bugOf(one) !== "repeated" && classesOf(one).includes("duplicate-call"),
  "a lost session excuses a call that shows": (one) => {
    const { shape, sent, exposed, result } = one;
    const [only, other] = sent.filter(({ reached }) => reached && reached.place === exposed[0]);
    const isVisible =
      !losesSessions(one) || (shape.turnsAway !== "silent" && shape.owner === "everyone");
    // Without `loggedOut`, status 403 for a missing object ends its session.
    if (shape.owner === "login" && shape.gone === 403 && shape.turnsAway !== "declared")
      return false;
    const shows = only?.bug === "half done" && only.outcome === "ok" && other === undefined;
    return (
      shape.quirk === "none" &&
      shape.statesScope &&
      isVisible &&
      shows &&
      result.verdict !== "invalid"
    );
  },
  "a session counts as lost despite `loggedOut`": (one) =>
    one.shape.turnsAway === "declared" &&
    !losesSessions(one) &&
    (one.ops.some(({ session }) => session === "lost") ||
      "in-a-lost-session" in Object(one.result.accounting?.skipped)),
  "a user keeps an unusable token": ({ isLockedOut }) => isLockedOut,
};

type Survey = {
  /** The shortest case of each mistake. */
  readonly failures: Record<string, Pick<Case, "shape" | "script"> & { readonly summary: string }>;
  /** The fields of `Lookup` and `LookupRule` that occurred. */
  readonly fields: Set<string>;
  /** An undecided case is a correct application without `all-calls`, or an exposed bug that is not `invalid`. */
  readonly counts: Record<"correct" | "correctUndecided" | "exposed" | "exposedUndecided", number>;
};

export async function survey(cases: AsyncIterable<Case>): Promise<Survey> {
  const [failures, fields] = [{} as Survey["failures"], new Set<string>()];
  const counts = { correct: 0, correctUndecided: 0, exposed: 0, exposedUndecided: 0 };
  for await (const one of cases) {
    const { shape, script, result, ops, exposed } = one;
    for (const [name, applies] of Object.entries(mistakes))
      if (applies(one) && script.length < (failures[name]?.script.length ?? Infinity))
        failures[name] = { shape, script, summary: result.summary };
    for (const { value } of runLines.named(ops, "lookups"))
      for (const field of [...value.lookups, ...Object.values(value.rules)].flatMap(Object.keys))
        fields.add(field);
    if (!bugOf(one)) {
      counts.correct += 1;
      if (!isPassed(one)) counts.correctUndecided += 1;
    } else if (exposed.length > 0) {
      counts.exposed += 1;
      if (result.verdict !== "invalid") counts.exposedUndecided += 1;
    }
  }
  return { failures, fields, counts };
}

export function seedsUpTo(last: number): number[] {
  return Array.from({ length: last }, (_, at) => at + 1);
}
