import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import type { Observation } from "porcupine-ts";
import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import type { CommandRecord } from "../../../workloads/clients/run-lines.ts";
import { backlogLimits, drainDefaultMs } from "../../interfaces/timeouts.ts";
import { Deadline } from "../../interfaces/utilities/deadline.ts";
import { type DrainOptions, runAll } from "../../run/lifecycle/stages/application/drain.ts";
import type { StagesOptions, TrialAccess } from "../../run/lifecycle/stages/stages-options.ts";
import { describeCommand, holds } from "../../run/verdict/checks/check-commands.ts";
import type { ClassifiedExit } from "../../run/verdict/exits/classify-exit.ts";
import { rowsIn } from "../../system-files/application/find.ts";
import { Explorer } from "../explorer.ts";
import type { ExplorerOptions } from "../explorer-options.ts";
import type { Snapshot } from "../trials/responses.ts";
import { type Distinction, TrialValues } from "../trials/trial-values.ts";
import { callAccess } from "./call-access.ts";
import { findStatement, sourceFolderOf } from "./find-statement.ts";

export type ExploreOptions = DrainOptions &
  Pick<StagesOptions, "subject" | "terms"> &
  TrialAccess & {
    readonly workload: Pick<
      StagesOptions["workload"],
      "trials" | "durationMs" | "endsWithSchedule"
    >;
  };

const pollMs = 100;

/** The only stage of an exploration. It replaces the warm-up, the load and the final checks. */
export function* explore(options: ExploreOptions): Routine {
  const { subject, workload, actors } = options;
  const { explorable, customOperations, commandChecks, timeouts } = subject;
  assert(explorable !== undefined, "planning accepts only a system file");
  const { drained = [], invariants = [] } = commandChecks ?? {};
  const { drainMs = drainDefaultMs, restartMs = 0 } = timeouts ?? {};
  const commands = explorable.commands.map((one) => ({ ...one, place: one.name, expect: "" }));
  const values = new TrialValues(distinctionOf(subject));
  let checked: CommandRecord[] = [];
  /** Of earlier boots. */
  let exitCount = 0;
  let restartCount = 0;
  const { baseline = [] } = workload.trials ?? {};
  const prefix = `${subject.name}, `;
  /** By stand-in: its first request that fits no route. A new boot starts an empty ledger. */
  const misfits = new Map<string, string>();

  function* readShared(): Routine<Snapshot> {
    checked = yield* runAll(options, invariants);
    const outputs = [...(yield* runAll(options, commands)), ...checked].map((one, at) => [
      `the output of "${one.name}" in ${one.node}`,
      {
        ...observationOf(one),
        ...(checked.includes(one) && { isStrict: true }),
        ...(commands[at]?.isRequired && { isRequired: true }),
      },
    ]);
    return { ...Object.fromEntries(outputs), ...(yield* readEffects(options, misfits)) };
  }

  yield* new Explorer({
    ...options,
    explorable,
    customOperations,
    values,
    spec: workload.trials ?? {},
    baseline: baseline.flatMap((name) =>
      name.startsWith(prefix) ? name.slice(prefix.length) : [],
    ),
    budgetMs: workload.durationMs,
    mayOverrun: workload.endsWithSchedule === true,
    drainMs,
    restartMs,
    recoveryMs: actors.recoveryMs,
    recorder: actors.recorder,
    calls: callAccess(options, restartMs),
    drain: drained[0] && (() => drain(options, drainMs, () => crashSince(options, exitCount))),
    readShared,
    failedChecks: () =>
      checked
        .filter((one) => !holds(one))
        .map((one) => ({
          text: `"${one.name}" does not hold: ${describeCommand(one)}`,
          lines: (one.output ?? "").split("\n"),
        })),
    crash: () => crashSince(options, exitCount),
    readEffects: () => readEffects(options, misfits),
    doubtsAboutEffects: () =>
      [...misfits].map(
        ([standIn, problem]) =>
          `the stand-in ${standIn} may have missed effects, because ${problem}. Add or correct a route in \`standIns.${standIn}.routes\``,
      ),
    findStatement({ node, text }) {
      const folder = sourceFolderOf(subject.deployment, node);
      return folder && findStatement(folder, text);
    },
    takeRestarts() {
      const fresh = options.exits().filter(isRestarted).slice(restartCount);
      restartCount += fresh.length;
      return fresh.map(describeExit);
    },
    bootAgain() {
      exitCount = options.exits().length;
      return options.bootAgain();
    },
    onProgress: (line) => options.onProgress?.(line),
  }).run();
}

/** The stores of a local application may keep their data. A repeat has the same seed, so this cannot come from that. */
function distinctionOf({ deployment, source }: ExploreOptions["subject"]): Distinction | undefined {
  if (deployment.kind !== "local") return undefined;
  // A file that takes its values apart may need their numbers to fit into 32 bits.
  const least = /\.(slice|substr\w*|replace\w*|match|split)\(/.test(source?.text ?? "") ? 10 : 1000;
  return { tag: String(randomInt(least, 10 * least)), offset: randomInt(40_000) };
}

function crashSince(
  { exits, terms }: ExploreOptions,
  count: number,
): ReturnType<ExplorerOptions["crash"]> {
  const exit = exits()
    .slice(count)
    .find(({ blame }) => blame === "system");
  if (exit === undefined) return undefined;
  const roles = Object.entries(terms.topology.roles ?? {});
  const [service = exit.node] = roles.find(([, nodes]) => nodes.includes(exit.node)) ?? [];
  return { reason: describeExit(exit), service };
}

/** Whitewater itself restarts a service whose dependency it has killed. */
function isRestarted({ blame, restartBecause }: ClassifiedExit): boolean {
  return blame === "nobody" && restartBecause === undefined;
}

function describeExit({ node, reason }: ClassifiedExit): string {
  return `${node} exited (${reason.split("\n")[0]})`;
}

/** Describes a `drained` command that does not hold. A new output is progress, so it starts the limit again. */
function* drain(
  options: ExploreOptions,
  drainMs: number,
  crash: () => unknown,
): Routine<string | undefined> {
  const { subject, clock } = options;
  const longest = new Deadline(clock, backlogLimits.periods * drainMs);
  const outputs = new Set<string>();
  let deadline = longest;
  for (;;) {
    const isLast = deadline.isDue() || longest.isDue() || crash();
    const busy = (yield* runAll(options, subject.commandChecks?.drained ?? [])).find(
      (one) => !holds(one),
    );
    const text = busy && describeCommand(busy);
    if (text === undefined || isLast) return text;
    if (!outputs.has(text)) deadline = new Deadline(clock, drainMs);
    outputs.add(text);
    yield* sleep(pollMs);
  }
}

function observationOf({ output, error }: CommandRecord): Observation {
  return output === undefined ? { problem: `the command ${error}` } : { body: rowsIn(output) };
}

/** Lists each effect once for each time that it happened, unless its route allows repeats. */
function* readEffects(
  { subject, readLedger }: ExploreOptions,
  misfits: Map<string, string>,
): Routine<Snapshot> {
  const snapshot: Snapshot = {};
  if (readLedger === undefined) return snapshot;
  const routes = (subject.explorable?.effectRoutes ?? []).filter(
    ({ mayRepeat, declaredBy }) => !mayRepeat || declaredBy.size > 0,
  );
  for (const { name, standIn, isAtMostOnce, mayRepeat, declaredBy } of routes)
    snapshot[`the ${name} effects at ${standIn}`] = yield* resultOf<Observation>((done) =>
      readLedger(standIn, (error, ledger) => {
        const body = (ledger?.effects[name] ?? []).flatMap(([value, count]) =>
          Array(mayRepeat ? 1 : count).fill(value),
        );
        const counted = !isAtMostOnce && !mayRepeat && { isCounted: true as const };
        // A request that did not fit had no effect. If only repeats count, it must not hide those of all other trials.
        const isUsable = !mayRepeat && declaredBy.size === 0 && body.length > 0;
        const problem = error?.message ?? (isUsable ? undefined : ledger?.problem);
        if (ledger?.problem && !misfits.has(standIn)) misfits.set(standIn, ledger.problem);
        done(
          problem === undefined
            ? { body, isStrict: true, promisedBy: [...declaredBy.keys()], ...counted }
            : { problem },
        );
      }),
    );
  return snapshot;
}
