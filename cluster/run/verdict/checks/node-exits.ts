import type { Anomaly, AnomalyDetail } from "porcupine-ts";
import { signatureOf } from "porcupine-ts/internal";
import { explorationIn } from "../../../../reports/explanation/by-checker/trial-view.ts";
import { exitDetail } from "../../../../reports/explanation/nodes/exit-detail.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, formatMoment, plural } from "../../../../reports/wording/describe.ts";
import type { Exit } from "../../../interfaces/exits.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Load } from "../../run-request.ts";
import type { ClassifiedExit } from "../exits/classify-exit.ts";
import type { PlanTerms } from "../run-terms.ts";

/** Raft relies on this: see figure 2, State. */
const goesOn = "a node recovers from its state on disk";

/** During startup there is not even a fault to recover from. */
const comesUp = "a node starts successfully";

type Crash = Exit & Partial<Pick<ClassifiedExit, "lastLines">>;

/** A program without a crash report is known only by its last error, or else by how it ended. */
export function signatureOfExit({ report, message, reason, code, signal }: Exit): string {
  const ending = signal ? `killed by ${signal}` : typeof code === "number" && `exit status ${code}`;
  const status = message === undefined && ending;
  return report?.signature ?? (status || signatureOf(firstLine(message ?? reason), /^/));
}

export function crashDetail(exit: Crash): AnomalyDetail {
  const lines = exit.lastLines && { lines: exit.lastLines };
  return { ...exitDetail(firstLine(exit.reason)), signature: signatureOfExit(exit), ...lines };
}

/** Reports node crashes. A node that fails the same way on every start is reported once, at the first, with a count. */
export function exitsResult(
  exits: readonly Crash[],
  { isUp }: { readonly isUp: boolean } = { isUp: true },
): CheckerResult {
  const anomalies: Anomaly[] = [];
  const lastLines: Record<NodeName, readonly string[]> = {};
  for (const [exit, ...repeats] of groupBy(exits, (one) => `${one.node} ${signatureOfExit(one)}`)) {
    const { node, reason, atNs, isFatal, lastLines: lines } = exit;
    const when = isUp ? "" : " during startup";
    const observed = `${node} crashed${when}: ${firstLine(reason)}`;
    const expected = isFatal ? (isUp ? goesOn : comesUp) : "a node does not crash";
    const where = { time: atNs, nodes: [node] };
    const detail = { ...crashDetail(exit), count: 1 + repeats.length };
    anomalies.push({ kind: "gave-up", related: [], ...where, expected, observed, detail });
    if (lines !== undefined) lastLines[node] ??= lines;
  }
  const summary = anomalies.map(({ observed }) => observed).join("; ");
  const stats = Object.keys(lastLines).length === 0 ? {} : { stats: { lastLines } };
  return { checker: "exits", verdict: "invalid", summary, anomalies, ...stats, tookMs: 0 };
}

/**
 * A node that exits without a reason while it starts under another fault has either crashed or missed its peers. Only a second
 * exit of the same kind, at the very next start, shows that it waits for them. Such exits then end with the fault, or are crashes.
 */
export function checkUnexplainedStarts({
  exits,
  records,
}: Pick<Load, "exits" | "records">): CheckerResult[] {
  const unexplained = exits.filter(({ cause }) => cause === "unexplained-start");
  const isRepeat = (first: Exit, next: Exit): boolean =>
    first.node === next.node &&
    first.atNs < next.atNs &&
    !records.some(
      ({ effect, injectedAt }) =>
        effect.down?.includes(next.node) &&
        first.atNs < Number(injectedAt) &&
        Number(injectedAt) < next.atNs,
    );
  const [exit] =
    groupBy(unexplained, signatureOfExit).find(
      (alike) => !alike.some((first) => alike.some((next) => isRepeat(first, next))),
    ) ?? [];
  const result = { checker: "starts", anomalies: [], tookMs: 0 };
  if (exit === undefined) {
    const excused = exits.flatMap(({ restartBecause, node, reason }) =>
      restartBecause ? `${node}: ${firstLine(reason)}` : [],
    );
    const summary = `excused ${plural(excused.length, "exit")} for lack of other nodes (${firstFew([...new Set(excused)])})`;
    return excused.length === 0 ? [] : [{ ...result, verdict: "valid", summary }];
  }
  const { node, atNs, reason } = exit;
  const summary = `${node} exited once while it started under another fault, at ${formatMoment(atNs, 1)}: ${firstLine(reason)}. It may have crashed, because its last error does not say that it lacked a peer. See logs/${node}.log`;
  return [{ ...result, verdict: "unknown", summary }];
}

/** The services whose crashes a baseline accepts or an impossible fault may have caused, if no outage is left unexplained. */
export function acceptedCrashes(checks: readonly CheckerResult[]): string[] {
  const { results = [], hasOpenOutage } = explorationIn(checks) ?? {};
  const crashes = results.filter(({ name }) => name.startsWith("crashed-service,"));
  const isExplained = !hasOpenOutage && crashes.every(({ outcome }) => outcome !== "finding");
  return isExplained ? crashes.map(({ name }) => name.replace(/.*, /, "")) : [];
}

/** How often nodes crashed and were restarted, for the run's statistics. */
export function startsAgain(exits: readonly ClassifiedExit[]): Readonly<Record<string, string>> {
  const counts = new Map<NodeName, number>();
  for (const { node, blame } of exits) {
    if (blame === "nobody") counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  if (counts.size === 0) return {};
  const parts = [...counts].map(([node, count]) => `${node} ${count} times`);
  return { "ended by themselves, started again": parts.join(", ") };
}

/** The exits in this time after which Kubernetes started the container again, such as those that a liveness probe caused. */
export function kubeletRestarts(
  { hasPods, load }: Pick<PlanTerms, "hasPods"> & { readonly load: Pick<Load, "exits"> },
  fromNs: number,
  toNs: number,
): ClassifiedExit[] {
  if (!hasPods) return [];
  return load.exits.filter(
    ({ blame, atNs }) => blame === "nobody" && fromNs <= atNs && atNs <= toNs,
  );
}

function firstLine(text: string): string {
  return text.split("\n", 1)[0] ?? "";
}
