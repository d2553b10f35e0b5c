// Final reads that need several operations each. For example, a script reads a log's partition with `assign` and then `poll`.
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import type { Loop } from "./closed-loop.ts";
import { addReaders, type FinalReadsOptions, runFinalReads } from "./final-reads.ts";
import type { ReadScript } from "./generators/model-generator.ts";
import type { Workers } from "./workers.ts";

type ScriptedRead = Invocation & { readonly script?: ReadScript };

/** After this many operations without progress, a script is waiting for the system, and slows down. */
const idleStepsMax = 8;
const pauseMs = 20;

function planStages(
  stages: readonly (readonly ReadScript[])[],
  options: FinalReadsOptions,
  nodes: readonly string[],
): Pick<FinalReadsOptions, "reads" | "threads">[] {
  const pinned = stages.flat().some(({ isPerNode }) => isPerNode) ? addReaders(options, nodes) : [];
  const scripted = stages.flatMap((stage) => {
    const reads = stage.map((script) => ({ f: "read", script }));
    return (stage[0]?.isPerNode ? pinned : [options.threads]).map((threads) => ({
      reads,
      threads,
    }));
  });
  return [...scripted, { reads: options.reads, threads: options.threads }];
}

/**
 * Runs the stages in order, and then the plain final reads. Each script counts as one final read, so it starts again after a
 * failure. A script that waits is given up when no script has made progress for `withinMs`.
 */
export function runReadScripts(
  stages: readonly (readonly ReadScript[])[],
  options: FinalReadsOptions,
  nodes: readonly string[],
): Loop {
  const { workers, clock, withinMs } = options;
  const waiting = planStages(stages, options, nodes);
  const total = waiting.flatMap(({ reads }) => reads).length;
  let [failed, undrained] = [0, 0];
  let progressNs = clock.now();
  let isStopped = false;
  let running: Loop;

  const perform: Workers["perform"] = (worker, read: ScriptedRead, onDone) => {
    const { script } = read;
    if (script === undefined) return workers.perform(worker, read, onDone);
    const steps = script.steps(worker.process, worker.team.home);
    const atStart = script.progress();
    let [reached, idleSteps] = [atStart, 0];
    const resume = (result?: unknown): void => {
      const step = steps.next(result);
      idleSteps = script.progress() > reached ? 0 : idleSteps + 1;
      reached = script.progress();
      if (idleSteps === 0) progressNs = clock.now();
      const isIdle = idleSteps > idleStepsMax;
      if (step.done || isStopped || (isIdle && clock.now() - progressNs > withinMs * 1e6)) {
        if (!step.done) undrained += 1;
        onDone(worker, read, { type: "ok" });
        return;
      }
      workers.perform(worker, step.value, (_worker, _step, completion) => {
        if (completion.type === "ok")
          clock.setTimer(isIdle ? pauseMs : 0, () => resume(completion.value));
        // A system that got further than before is not unavailable.
        else if (reached > atStart) perform(worker, read, onDone);
        else onDone(worker, read, completion);
      });
    };
    resume();
  };

  function runStage(): void {
    progressNs = clock.now();
    running = runFinalReads({
      ...options,
      workers: { ...workers, perform },
      ...waiting.shift(),
      onEnd: (outcome) => {
        failed += outcome.failed;
        if (waiting.length > 0) runStage();
        else options.onEnd({ total, failed, ...(undrained > 0 && { undrained }) });
      },
    });
    if (isStopped) running.stop();
  }

  runStage();
  return {
    stop: () => {
      isStopped = true;
      running.stop();
    },
  };
}
