import assert from "node:assert/strict";
import type { Observation } from "porcupine-ts";
import { type Routine, resultOf, sleep } from "../../../../../nemesis/actor/interpreter.ts";
import { Explorer } from "../../../../../workloads/clients/application/explore/explorer.ts";
import type { Snapshot } from "../../../../../workloads/clients/application/explore/snapshots.ts";
import { TrialValues } from "../../../../../workloads/clients/application/explore/trial-values.ts";
import type { CommandRecord } from "../../../../../workloads/clients/run-lines.ts";
import { drainDefaultMs } from "../../../../interfaces/timeouts.ts";
import { Deadline } from "../../../../interfaces/utilities/deadline.ts";
import { rowsIn } from "../../../../system-files/application/find.ts";
import { secretKey } from "../../../../system-files/archive/redact.ts";
import { tokenName } from "../../../../system-files/system-secrets.ts";
import { describeCommand, holds } from "../../../verdict/checks/check-commands.ts";
import type { StagesOptions, TrialAccess } from "../stages-options.ts";
import { type DrainOptions, runAll } from "./drain.ts";

export type ExploreOptions = DrainOptions &
  Pick<StagesOptions, "subject"> &
  TrialAccess & {
    readonly workload: Pick<StagesOptions["workload"], "trials" | "durationMs">;
  };

const pollMs = 100;

/** The only stage of an exploration. It replaces the warm-up, the load and the final checks. */
export function* explore(options: ExploreOptions): Routine {
  const { subject, workload, actors, clock, isOver } = options;
  const { explorable, customOperations, commandChecks, timeouts } = subject;
  assert(explorable !== undefined, "planning accepts only a system file");
  const { drained = [], invariants = [] } = commandChecks ?? {};
  const drainMs = timeouts?.drainMs ?? drainDefaultMs;
  const commands = explorable.commands.map((one) => ({ ...one, place: one.name, expect: "" }));
  const values = new TrialValues((name) => secretKey.test(name) || tokenName.test(name));
  let busy: CommandRecord | undefined;
  let checked: CommandRecord[] = [];

  function* drain(isLast = false): Routine<boolean | null> {
    if (drained.length === 0) return null;
    // A job that is stuck for good must not cost every batch the whole limit.
    const deadline = new Deadline(clock, busy && !isLast ? 0 : drainMs);
    for (;;) {
      busy = (yield* runAll(options, drained)).find((one) => !holds(one));
      if (!busy || deadline.isDue()) return !busy;
      yield* sleep(pollMs);
    }
  }

  function* readShared(): Routine<Snapshot> {
    checked = yield* runAll(options, invariants);
    const records = [...(yield* runAll(options, commands)), ...checked];
    const outputs = records.map((one) => [
      `the output of "${one.name}" in ${one.node}`,
      { ...observationOf(one), ...(checked.includes(one) && { isStrict: true }) },
    ]);
    return { ...Object.fromEntries(outputs), ...(yield* readEffects(options)) };
  }

  function doubts(): string[] {
    const isUnowned = (one: CommandRecord) =>
      !holds(one) && !one.output?.split("\n").every((line) => values.mentionsAny(line));
    return [
      ...(busy ? [`the application did not drain: ${describeCommand(busy)}`] : []),
      ...checked
        .filter(isUnowned)
        .map(
          (one) =>
            `"${one.name}" does not hold, but its output names no trial: ${describeCommand(one)}. Make it print a unique value of each wrong object`,
        ),
    ];
  }

  yield* new Explorer({
    explorable,
    customOperations,
    values,
    clock,
    seed: options.seed,
    spec: workload.trials ?? {},
    budgetMs: workload.durationMs,
    drainMs,
    recoveryMs: actors.recoveryMs,
    recorder: actors.recorder,
    openClient: options.openClient,
    drain,
    readShared,
    doubts,
    isOver,
    onProgress: (line) => options.onProgress?.(line),
  }).run();
}

function observationOf({ output, error }: CommandRecord): Observation {
  return output === undefined ? { problem: `the command ${error}` } : { body: rowsIn(output) };
}

/** Lists each effect once for each time that it happened. Without `atMostOnce`, a repeat does no harm. */
function* readEffects({ subject, readLedger }: ExploreOptions): Routine<Snapshot> {
  const snapshot: Snapshot = {};
  if (readLedger === undefined) return snapshot;
  for (const { name, standIn, isAtMostOnce } of subject.effectRoutes ?? [])
    snapshot[`the ${name} effects at ${standIn}`] = yield* resultOf<Observation>((done) =>
      readLedger(standIn, (error, ledger) => {
        const problem = error?.message ?? ledger?.problem;
        const body = (ledger?.effects[name] ?? []).flatMap(([value, count]) =>
          Array(isAtMostOnce ? count : 1).fill(value),
        );
        done(problem === undefined ? { body, isStrict: true } : { problem });
      }),
    );
  return snapshot;
}
