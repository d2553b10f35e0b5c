import { groupsOfCheck } from "porcupine-ts/internal";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { CheckSpec } from "../workload.ts";
import type { Loop } from "./closed-loop.ts";
import { type FinalReadsOptions, runFinalReads } from "./final-reads.ts";
import type { ReadScript } from "./generators/model-generator.ts";
import { awaitedBy, ReadRounds, type ReadRoundsOptions } from "./read-rounds.ts";
import { runReadScripts } from "./read-scripts.ts";
import type { JournalLine } from "./recorder.ts";
import type { FinalReadsOutcome } from "./run-lines.ts";

export type ReadBackContext = Partial<
  Pick<ReadRoundsOptions, "heal" | "onProgress" | "followsProgress" | "isRetired">
>;

export type ReadBack = {
  /** Records a line of the clients, and keeps it if the rounds will need it. */
  record(line: JournalLine): void;
  start(options: FinalReadsOptions & ReadBackContext, scripts?: ReadScript[][]): Loop;
};

/** The end of a run: the final reads and, if a check lets the system catch up, rounds of reads through every node. */
export function createReadBack(
  checks: readonly CheckSpec[],
  allNodes: readonly NodeName[],
  record: ReadBack["record"],
): ReadBack {
  const awaited = awaitedBy(checks);
  const nodesOf = ({ isRetired }: ReadBackContext) => allNodes.filter((node) => !isRetired?.(node));
  const limits = checks.flatMap(({ options }) => groupsOfCheck(options)?.join() ?? []);
  const groupings = [...new Set(limits)].map((names) => names.split(","));
  const readOnce: ReadBack["start"] = (options, scripts) =>
    scripts === undefined
      ? readInGroups(options, groupings)
      : runReadScripts(scripts, options, nodesOf(options));
  if (awaited.length === 0) return { record, start: readOnce };
  const lines = new Map<string | undefined, JournalLine[]>();
  const linesOf = (key: string | undefined): JournalLine[] => lines.get(key) ?? [];
  /** By name, because the completion of an abandoned operation is not marked as custom. */
  const custom = new Set<string>();

  return {
    record: (line) => {
      record(line);
      if (line.custom !== undefined) custom.add(line.f);
      if (line.key === undefined || custom.has(line.f)) return;
      if (!lines.has(line.key)) lines.set(line.key, []);
      linesOf(line.key).push(line);
    },
    start: (options, scripts) => {
      const { heal = { healedAt: options.clock.now() } } = options;
      const reads = options.reads.filter((read) => read.custom === undefined);
      let isStopped = false;
      let running = readOnce({ ...options, onEnd: startRounds }, scripts);

      function startRounds(outcome: FinalReadsOutcome): void {
        const nodes = nodesOf(options);
        const onEnd = (): void => options.onEnd(outcome);
        const isIncomplete = outcome.failed > 0 || outcome.undrained !== undefined;
        if (isStopped || isIncomplete || nodes.length === 0) onEnd();
        else
          running = new ReadRounds({
            ...options,
            reads,
            awaited,
            linesOf,
            record,
            heal,
            nodes,
            onEnd,
          });
      }

      return {
        stop: () => {
          isStopped = true;
          running.stop();
        },
      };
    },
  };
}

/** A check that sees only some groups' reads would miss a loss on the other keys, so those groups read every key again. */
function readInGroups(options: FinalReadsOptions, groupings: readonly string[][]): Loop {
  const left = [...groupings];
  const loops: Loop[] = [];
  let isStopped = false;

  function next(outcome: FinalReadsOutcome): void {
    const names = outcome.failed === 0 ? left.shift() : undefined;
    if (names === undefined) {
      options.onEnd(outcome);
      return;
    }
    const threads = options.threads.filter(({ team }) => names.includes(team.group.name));
    // The system has served these reads, so the group's `mode` or `node` may be at fault.
    const onEnd = ({ failed }: FinalReadsOutcome): void =>
      next(failed === 0 ? outcome : { ...outcome, unreadBy: names });
    if (isStopped) options.onEnd({ ...outcome, unreadBy: names });
    else loops.push(runFinalReads({ ...options, threads, onEnd }));
  }

  loops.push(runFinalReads({ ...options, onEnd: next }));
  return {
    stop: () => {
      isStopped = true;
      for (const loop of loops) loop.stop();
    },
  };
}
