import type { Anomaly, HistoryHeader, Op } from "porcupine-ts";
import { formatHeader, formatOp } from "porcupine-ts/internal";
import { faultRecords } from "../../../../nemesis/verdict/fault-records.ts";
import { type LiveCheck, watchJournal } from "../../../run/lifecycle/watch/live-check.ts";
import type { DriverResult } from "../../../run/run-request.ts";
import { checkedRange } from "../../../run/verdict/run-evidence.ts";
import { evaluateSimulated } from "../check-simulated.ts";
import { type ComparedRun, Comparison, isRepeatable, repeat } from "../compare-runs.ts";
import type { NodeOutput } from "../observe-nodes.ts";
import { drawSimulation, type SimPlan } from "../sim-plan.ts";
import { type Simulated, simulate } from "../simulate.ts";
import { figuresOf } from "../sweep/run-seed.ts";
import { stoppedError } from "../worker/stopping.ts";
import { RunFiles } from "./run-files.ts";

/** The output location of one run, and its listeners. */
export type SimRequest = {
  readonly seed: number;
  readonly runDir: string;
  readonly header: HistoryHeader;
  /** Once this returns true, the run ends early and gracefully. */
  readonly isInterrupted: () => boolean;
  readonly onProgress: (line: string) => void;
  /** Receives the anomalies that the clients' responses reveal during the run. */
  readonly onAnomaly?: (anomaly: Anomaly) => void;
};

/** A longer history takes too long to check and report after an interrupt, which has to stop the process within 2 s. */
const interruptedLinesMax = 10_000;

/**
 * Simulates, writes and checks one run. The history is only on disk, and not in the result. Throws a `DivergenceError` if a
 * repetition of the run differs.
 */
export function simulateRun(plan: SimPlan, order: SimRequest): DriverResult {
  const { seed, isInterrupted } = order;
  const comparison = new Comparison(seed);
  const { result, lines } = checkedRun(plan, order, comparison.next());
  // A user's program can be slow, and only its failures need a replay.
  const hasProgramPassed = plan.host && result.checks?.every(({ verdict }) => verdict === "valid");
  // Verify determinism, because a run that cannot be reproduced exactly is useless.
  if (!isInterrupted() && !hasProgramPassed && isRepeatable(plan, result.checks)) {
    order.onProgress("verifying determinism");
    const again = repeat(plan, seed, comparison, isInterrupted);
    // Comparing runs proves nothing unless both ran to the end.
    if (!isInterrupted()) again.assertSame();
  }
  stopIfTooLong(order, lines);
  return result;
}

/** Returns nothing that refers to the history or the nodes, so that the repetition can use their memory. */
function checkedRun(
  plan: SimPlan,
  order: SimRequest,
  compared: ComparedRun,
): { result: DriverResult; lines: number } {
  const simulated = simulateAndWrite(plan, order, compared);
  const lines = simulated.load.ops.length;
  stopIfTooLong(order, lines);
  const { checks } = evaluateSimulated(plan, simulated);
  return {
    result: { load: { ...simulated.load, ops: [] }, ...figuresOf(simulated), checks },
    lines,
  };
}

function stopIfTooLong({ isInterrupted, runDir }: SimRequest, lines: number): void {
  if (isInterrupted() && lines > interruptedLinesMax) throw stoppedError(runDir);
}

/** Writes the history, traces, logs and messages while the run is simulated. */
function simulateAndWrite(plan: SimPlan, order: SimRequest, compared: ComparedRun): Simulated {
  const { seed, onProgress, onAnomaly = () => undefined } = order;
  const files = new RunFiles(order.runDir);
  files.history(formatHeader(order.header));
  const live = watchRun(plan, onAnomaly, (op) => {
    const line = formatOp(op);
    files.history(line);
    compared.history(line);
  });
  const output: NodeOutput = {
    trace: (node, line) => {
      files.trace(node, line);
      compared.trace(node, line);
    },
    log: (node, line) => files.log(node, line),
    ...(plan.host
      ? { traffic: (line) => files.traffic(line) }
      : { message: (node, line) => files.message(node, line) }),
  };
  const isInterrupted = (): boolean => files.hasFailed || order.isInterrupted();
  try {
    const how = { output, isInterrupted, onProgress, listener: live.journal };
    return simulate(drawSimulation(plan, seed, how));
  } finally {
    live.stop();
    files.close();
  }
}

/**
 * Checks a simulated run while it is in progress. It stops reporting when safety is no longer guaranteed, because the nodes'
 * disks lost more data than Raft tolerates.
 */
function watchRun(
  plan: SimPlan,
  onAnomaly: (anomaly: Anomaly) => void,
  write: (op: Op) => void,
): LiveCheck {
  const faultLines: Op[] = [];
  let nowNs = 0;
  return watchJournal({
    workload: plan.workload,
    journal: {
      append: (op) => {
        write(op);
        nowNs = op.time;
        if (op.process === "nemesis") faultLines.push(op);
      },
    },
    onAnomaly: (anomaly) => {
      const { safeUntilNs } = checkedRange(plan.terms, {
        ops: [],
        records: faultRecords(faultLines),
      });
      if (nowNs < safeUntilNs) onAnomaly(anomaly);
    },
  });
}
