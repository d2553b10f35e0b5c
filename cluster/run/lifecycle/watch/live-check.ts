import { type Anomaly, checkers, HistoryStream, models, OpFeed } from "porcupine-ts";
import { groupsOfCheck, hideOtherGroups } from "porcupine-ts/internal";
import type { Nemesis } from "../../../../nemesis/actor/nemesis.ts";
import {
  classNamed,
  classOfKind,
  headlineOf,
} from "../../../../reports/explanation/anomaly-classes.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { withClients } from "../../../../reports/wording/describe.ts";
import type { Journal } from "../../../../workloads/src/clients/recorder.ts";
import { isCustomCheck } from "../../../../workloads/src/custom-check.ts";
import type { CheckSpec, Workload } from "../../../../workloads/src/workload.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import { maskResult } from "../../../interfaces/secrets/mask-data.ts";
import type { Load, RunRequest } from "../../run-request.ts";

export type LiveCheckOptions = {
  readonly workload: Workload;
  /** Receives each line before it is checked. */
  readonly journal: Journal;
  /** Called immediately for each key whose operations are no longer linearizable. */
  readonly onAnomaly: (anomaly: Anomaly) => void;
  /** Checks the history so far in another thread. Transactions are checked only if it is present. */
  readonly checkPrefix?:
    | ((checks: readonly CheckSpec[]) => Promise<readonly CheckerResult[]>)
    | undefined;
};

export type LiveCheck = {
  /** Use this instead of the original journal. */
  readonly journal: Journal;
  stop(): void;
};

/** Low enough that the search does not delay any client's response. */
const configurationsMax = 1_000;
const probeEveryMs = 2_000;
/** Each check starts from the beginning. So there are few. */
const prefixesAtMs = [20_000, 40_000, 80_000];

/**
 * Checks the history while it is recorded, if the workload asks for linearizability or has transactions.
 *
 * It warns, and may stop the load. The final check decides the verdict, so any error here silently stops the live check. It
 * searches further every two seconds of real time if its thread is idle, which is not the case in a simulation.
 */
export function watchJournal(options: LiveCheckOptions): LiveCheck {
  const { workload, journal, onAnomaly } = options;
  const { options: asked = {} } =
    workload.check.find((one) => checkers[one.checker]?.linearizes && !isCustomCheck(one)) ?? {};
  const model = models[String(asked["model"])];
  if (model === undefined) return { journal, stop: watchPrefixes(options) };
  const stream = new HistoryStream(model, { onAnomaly, configurationsMax });
  const hide = hideOtherGroups(groupsOfCheck(asked));
  let feed: OpFeed | null = new OpFeed(stream);
  const attempt = (step: (feed: OpFeed) => void): void => {
    if (feed === null) return;
    try {
      step(feed);
    } catch {
      // The final check reports what is wrong with the history.
      feed = null;
    }
  };
  const timer = setInterval(() => attempt(() => stream.probe()), probeEveryMs);
  timer.unref();
  return {
    journal: {
      append: (op) => {
        journal.append(op);
        const isKnown = op.custom === undefined || model.functions.includes(op.f);
        attempt((open) => open.push(isKnown ? hide(op) : { ...op, process: "nemesis" }));
      },
    },
    stop: () => clearInterval(timer),
  };
}

/** Returns the function that stops it. */
function watchPrefixes({ workload, checkPrefix, onAnomaly }: LiveCheckOptions): () => void {
  const asked = workload.check.filter(({ checker }) =>
    checkers[checker]?.functions?.includes("txn"),
  );
  const check = async (): Promise<void> => {
    const results = asked.length > 0 ? await checkPrefix?.(asked) : [];
    const [anomaly] = results?.find(({ verdict }) => verdict === "invalid")?.anomalies ?? [];
    if (anomaly === undefined) return;
    timers.forEach(clearTimeout);
    onAnomaly(anomaly);
  };
  const timers = prefixesAtMs.map((ms) => setTimeout(check, ms).unref());
  return () => timers.forEach(clearTimeout);
}

/**
 * Reports every anomaly, and lets the request decide whether the first one stops the load. It asks again while the nemesis is
 * held for the warm-up, and while a campaign on another thread has not decided.
 */
export function stopOnAnomaly(
  { onViolation, shouldStop }: Pick<RunRequest, "onViolation" | "shouldStop">,
  clock: Clock,
  nemesis: () => Nemesis,
): Pick<LiveCheckOptions, "onAnomaly"> & {
  stoppedEarly(): Load["stoppedEarly"];
  hasAnomaly(): boolean;
} {
  let stoppedEarly: Load["stoppedEarly"];
  let isFirst = true;
  const decide = (anomaly: string): void => {
    // An anomaly in the warm-up stops the load when it starts.
    if (nemesis().isHeld) clock.setTimer(100, () => decide(anomaly));
    const answer = nemesis().isRunning && shouldStop?.();
    if (answer === "undecided") clock.setTimer(100, () => decide(anomaly));
    if (answer !== true) return;
    stoppedEarly = { atNs: Math.round(clock.now()), anomaly };
    nemesis().skipToEnd();
  };
  return {
    stoppedEarly: () => stoppedEarly,
    hasAnomaly: () => !isFirst,
    onAnomaly: (found) => {
      const anomaly = describeAnomaly(maskResult(found));
      onViolation(anomaly);
      // Stopping writes to the history, and the recorder is in the middle of a line.
      if (isFirst) clock.setTimer(0, () => decide(anomaly));
      isFirst = false;
    },
  };
}

/** A one-line description for the live output. */
export function describeAnomaly(anomaly: Anomaly): string {
  const { kind, key = null, operation, related, expected, observed } = anomaly;
  // Only later operations show whether the newer value is gone.
  const title =
    kind === "stale-read" ? "Stale read or lost write" : classNamed(classOfKind(kind)).title;
  const name = headlineOf(title, key);
  const others = related.length === 0 ? "" : ` (see op ${related.join(", ")})`;
  const wanted = expected === undefined ? "" : `; expected ${expected}`;
  return `${name} at op ${operation}: ${withClients(`${observed}${wanted}`)}${others}`;
}
