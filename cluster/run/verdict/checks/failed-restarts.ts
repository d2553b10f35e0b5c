import type { Anomaly, Op } from "porcupine-ts";
import { askedNs, Stalls, type Stretch } from "porcupine-ts/internal";
import type { Stuck } from "../../../../nemesis/faults/rollout.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { formatMoment } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { lastLinesOfLog } from "../../../interfaces/exits.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Load } from "../../run-request.ts";
import type { ClassifiedExit } from "../exits/classify-exit.ts";
import { crashDetail } from "./node-exits.ts";

// The `restarts` check: a node that a fault stopped or paused must become ready again. A fault's record has `looks`, which are
// the results of its probes before, during and after it. The history line `judge` says when the last probe ended.

/** A node with intact files that Whitewater started or resumed, and that never became ready. */
export type FailedRestart = { readonly node: NodeName; readonly record: FaultRecord };

/** The share of the wait for a node that other faults may last without excusing the node. */
const disturbedShareMax = 0.5;

/** The nodes that may refuse to start, because one of these faults damaged or removed their data or failed their I/O. */
export function damagedNodes(
  records: readonly FaultRecord[],
  untilNs: number = Number.POSITIVE_INFINITY,
): Set<NodeName> {
  return new Set(
    records.flatMap(({ fault, detail, targets, injectedAt, effect }) => {
      if (injectedAt === null || injectedAt > untilNs) return [];
      const isDamage = traitsOf(fault).damagesFiles?.(detail);
      const { retired = [], forgets = [], damaged = [] } = effect;
      return isDamage ? targets : [...retired, ...forgets, ...damaged];
    }),
  );
}

/** The first failed restart of each node. A node that could not even be started is a failure of the environment instead. */
export function failedRestarts({
  records,
  exits,
}: Pick<Load, "records" | "exits">): FailedRestart[] {
  if (exits.some(({ blame }) => blame === "host")) return [];
  const first = new Map<NodeName, FailedRestart>();
  for (const record of records.map(asRestart)) {
    const { fault, targets, effect, healed, healedAt, failure } = record;
    if (healed !== false || healedAt === null || failure || !(effect.down ?? effect.paused))
      continue;
    // A crash is a finding of its own. An earlier one may be the reason why other nodes are not ready.
    const explains = (exit: ClassifiedExit): boolean =>
      exit.blame === "system" && (exit.atNs < healedAt || targets.includes(exit.node));
    if (!traitsOf(fault).cutsPower && exits.some(explains)) continue;
    for (const node of missingAfter(record, damagedNodes(records, healedAt)))
      if (!first.has(node)) first.set(node, { node, record });
  }
  return [...first.values()];
}

/** A rollout restarts its nodes during its injection. If it stopped at one, this returns the record of that restart alone. */
function asRestart(record: FaultRecord): FaultRecord {
  const { failure: _, looks, ...rest } = record;
  const stuck = looks.after?.["stuck"] as Stuck | undefined;
  // Other faults have a word here if a node is called `stuck`.
  if (stuck?.node === undefined) return record;
  const [down, startedAt] = [[stuck.node], Number(record.healBeganAt) - stuck.waitedMs * 1e6];
  const after = silentIn(looks.after).includes(stuck.node) ? { [stuck.node]: "silent" } : {};
  return {
    ...rest,
    targets: down,
    effect: { down },
    notReady: down,
    looks: { ...looks, after },
    healed: false,
    limitMs: stuck.limitMs,
    healBeganAt: startedAt,
    healedAt: startedAt,
  };
}

function missingAfter(record: FaultRecord, damaged: ReadonlySet<NodeName>): readonly NodeName[] {
  const { fault, targets, looks } = record;
  const { cutsPower } = traitsOf(fault);
  // Older histories do not name these nodes. Other faults can also stay in effect while their nodes work.
  const { notReady = cutsPower ? targets : [] } = record;
  const silent = silentIn(looks.after);
  // A node that responds may fail its `ready` probe because a damaged peer stays away.
  if (silent.length === 0 && targets.some((node) => damaged.has(node))) return [];
  const spared = [...damaged, ...(cutsPower ? silentIn(looks.before) : [])];
  return (silent.length > 0 ? silent : notReady).filter((node) => !spared.includes(node));
}

export function silentIn(look: FaultRecord["looks"]["after"]): NodeName[] {
  // The probe of a kill or a pause consists only of the responses.
  const answers = Object.entries(look?.["answers"] ?? look ?? {});
  return answers.flatMap(([node, kind]) => (kind === "silent" || kind === "refused" ? node : []));
}

/** Whether the exit is one of the node's failed attempts to start. */
export function isPartOf({ node, record }: FailedRestart, exit: ClassifiedExit): boolean {
  return exit.node === node && exit.atNs >= (record.healBeganAt ?? 0);
}

/** Checks that stopped and paused nodes came back. Empty if they all did. `logs` has the end of each node's log. */
export function checkRestarts(load: Load, logs: Readonly<Record<string, string>>): CheckerResult[] {
  const failed = failedRestarts(load).map((restart) => explain(restart, load, logs));
  const proven = failed.filter(({ excuse }) => excuse === null);
  const [first] = proven.length > 0 ? proven : failed;
  if (first === undefined) return [];
  const nodes = failed.map(({ node }) => node);
  const result = { checker: "restarts", anomalies: [], stats: { nodes }, tookMs: 0 };
  if (first.excuse !== null) {
    return [{ ...result, verdict: "unknown", summary: `${first.observed}, but ${first.excuse}` }];
  }
  const anomalies = proven.map(
    ({ node, expected, observed, time, exit }): Anomaly => ({
      kind: "gave-up",
      related: [],
      nodes: [node],
      time,
      expected,
      observed,
      detail: exit ? crashDetail(exit) : { kind: "exit", reason: observed, isCorrupt: false },
    }),
  );
  const lastLines = Object.fromEntries(proven.map(({ node, lines }) => [node, lines]));
  const summary = proven.map(({ observed }) => observed).join("; ");
  return [{ ...result, verdict: "invalid", summary, anomalies, stats: { nodes, lastLines } }];
}

function explain(restart: FailedRestart, load: Load, logs: Readonly<Record<string, string>>) {
  const { node, record } = restart;
  const fromNs = record.healedAt ?? 0;
  const { cutsPower } = traitsOf(record.fault);
  const name = cutsPower ? "power loss" : record.fault;
  const what = `${node} did not come back after the ${name} at ${formatMoment(record.injectedAt ?? 0, 1)}`;
  const expected = cutsPower
    ? "a node recovers from its files after a power loss"
    : "a node becomes ready again after a fault";
  const exit = cutsPower && load.exits.find((one) => isPartOf(restart, one));
  if (exit) {
    const observed = `${what}: it exited during startup with ${exit.reason.split("\n", 1)[0]}`;
    return { node, expected, observed, time: exit.atNs, lines: exit.lastLines, excuse: null, exit };
  }
  const judged = runLines.named(load.ops, "judge").find(({ value }) => value.id === record.id);
  const toNs = judged?.time ?? fromNs;
  const advice = "if it needs longer, raise `timeouts.restart` in the system file";
  const start = record.effect.down ? "its restart" : "it was resumed";
  const observed = `${what}: it was not ready ${formatMoment(toNs - fromNs, 0)} after ${start} (${advice})`;
  const lines = lastLinesOfLog(logs[node] ?? "");
  const isSilent = !load.exits.some((one) => isPartOf(restart, one));
  const stalled = new Stalls(load.ops).excuse(
    { fromNs, toNs },
    record.limitMs ?? Infinity,
    isSilent,
  );
  const excuse = stalled ?? excuseOf(load, restart, { fromNs, toNs });
  return { node, expected, observed, time: toNs, lines, excuse };
}

/** Why the node may not be to blame for its silence. */
function excuseOf(
  { ops, records }: Load,
  { node, record }: FailedRestart,
  wait: Stretch,
): string | null {
  if (silentIn(record.looks.before).includes(node))
    return "it did not respond before that fault either";
  // A saturated node may serve its open connections, but never get to the new one of a probe.
  const servesLate = (op: Op): boolean =>
    op.node === node &&
    op.type === "ok" &&
    2 * op.time > wait.fromNs + wait.toNs &&
    op.time <= wait.toNs;
  if (silentIn(record.looks.after).includes(node) && ops.some(servesLate))
    return "it served clients during that time, so it may only be overloaded. Lower `rate`";
  const [damaged] = traitsOf(record.fault).cutsPower ? [] : damagedNodes(records, wait.toNs);
  if (damaged !== undefined) return `it may need ${damaged}, whose files a fault had damaged`;
  const others = records.flatMap(({ id, effect, injectedAt, healedAt, healed }) => {
    if (id === record.id || injectedAt === null) return [];
    const isStuck = healed === false && !(effect.down ?? effect.paused);
    return { fromNs: injectedAt, toNs: isStuck ? wait.toNs : (healedAt ?? wait.toNs) };
  });
  const disturbedNs = others.reduce((ns, one) => ns + askedNs({ ...wait, quiet: [] }, one), 0);
  const isDisturbed = disturbedNs > disturbedShareMax * (wait.toNs - wait.fromNs);
  return isDisturbed ? "other faults were active during that time" : null;
}
