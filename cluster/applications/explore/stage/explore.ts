import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import type { Observation } from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { CommandRecord } from "../../../../workloads/src/clients/run-lines.ts";
import { backlogLimits, defaultStartMs, drainDefaultMs } from "../../../interfaces/timeouts.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import type { StagesOptions, TrialAccess } from "../../../run/lifecycle/stages/stages-options.ts";
import { describeCommand, holds } from "../../../run/verdict/checks/check-commands.ts";
import type { ClassifiedExit } from "../../../run/verdict/exits/classify-exit.ts";
import { rowsIn } from "../../files/find.ts";
import { type DrainOptions, runAll } from "../../stages/drain.ts";
import { Explorer } from "../explorer.ts";
import type { ExplorerOptions } from "../explorer-options.ts";
import { Effects } from "../trials/effects.ts";
import type { Snapshot } from "../trials/responses.ts";
import { type Distinction, TrialValues } from "../trials/trial-values.ts";
import { callAccess } from "./call-access.ts";
import { findStatement, sourceFolderOf } from "./find-statement.ts";

export type ExploreOptions = DrainOptions &
  Pick<StagesOptions, "system" | "terms"> &
  TrialAccess & {
    readonly workload: Pick<
      StagesOptions["workload"],
      "trials" | "durationMs" | "endsWithSchedule"
    >;
  };

const pollMs = 100;

/** The only stage of an exploration. It replaces the warm-up, the load and the final checks. */
export function* explore(options: ExploreOptions): Routine {
  const { system, workload, actors } = options;
  const { explorable, customOperations, commandChecks, timeouts } = system;
  assert(explorable !== undefined, "planning accepts only a system file");
  const { drained = [], invariants = [] } = commandChecks ?? {};
  const {
    drainMs = drainDefaultMs,
    restartMs = 0,
    startMs = defaultStartMs.plain,
  } = timeouts ?? {};
  const commands = explorable.commands.map((one) => ({ ...one, place: one.name, expect: "" }));
  const values = new TrialValues(distinctionOf(system));
  let checked: CommandRecord[] = [];
  /** Of earlier boots. */
  let exitCount = 0;
  let restartCount = 0;
  const { baseline = [] } = workload.trials ?? {};
  const prefix = `${system.name}, `;
  const effects = new Effects(explorable.effectRoutes, options.readLedger);

  function* readShared(): Routine<Snapshot> {
    checked = yield* runAll(options, invariants);
    const outputs = [...(yield* runAll(options, commands)), ...checked].map((one, at) => [
      outputName(one),
      {
        ...observationOf(one),
        ...(checked.includes(one) && { isStrict: true }),
        isRequired: commands[at]?.isRequired,
      },
    ]);
    return { ...Object.fromEntries(outputs), ...(yield* effects.read()) };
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
    startMs,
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
    readEffects: () => effects.read(),
    doubtsAboutEffects: () => effects.doubts(),
    *readCounters() {
      const outputs = (yield* runAll(options, commands)).map((one) => [
        outputName(one),
        observationOf(one),
      ]);
      return { ...Object.fromEntries(outputs), ...(yield* effects.countUnassigned(values)) };
    },
    findStatement(call) {
      const folder = sourceFolderOf(system.deployment, call.node);
      return folder && findStatement(folder, call);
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
function distinctionOf({ deployment, source }: ExploreOptions["system"]): Distinction | undefined {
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
  const { system, clock } = options;
  const longest = new Deadline(clock, backlogLimits.periods * drainMs);
  const outputs = new Set<string>();
  let deadline = longest;
  for (;;) {
    const isLast = deadline.isDue() || longest.isDue() || crash();
    const busy = (yield* runAll(options, system.commandChecks?.drained ?? [])).find(
      (one) => !holds(one),
    );
    const text = busy && describeCommand(busy);
    if (text === undefined || isLast) return text;
    if (!outputs.has(text)) deadline = new Deadline(clock, drainMs);
    outputs.add(text);
    yield* sleep(pollMs);
  }
}

function outputName({ name, node }: CommandRecord): string {
  return `the output of "${name}" in ${node}`;
}

function observationOf({ output, error }: CommandRecord): Observation {
  return output === undefined ? { problem: `the command ${error}` } : { body: rowsIn(output) };
}
