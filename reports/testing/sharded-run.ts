import type { Op } from "porcupine-ts";
import type { RoleReport } from "porcupine-ts/internal";
import { sentenceFor } from "../explanation/run-sentence.ts";
import { noMessages } from "../nodes/messages.ts";
import { reportedRoles } from "../nodes/reported-roles.ts";
import { KeyShards } from "../operations/locate.ts";
import type { FaultResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { syntheticRun } from "./synthetic-run.ts";

const nodes = Array.from({ length: 30 }, (_, place) => `n${place + 1}`);
const roles = { storage: nodes.slice(0, 25), meta: nodes.slice(25, 28), gateway: nodes.slice(28) };
const inZone = (zone: number) => nodes.filter((_, place) => place % 3 === zone);
const zones = { a: inZone(0), b: inZone(1), c: inZone(2) };

/** The shard of all keys, on n1 to n5. It sorts last. */
export const busyShard = "z</script><i>";

/** A stale read on 30 nodes. With up to five shards, each storage node has one. With more, s5 moves from n4 to n9 at 20 s. */
export function shardedRun(shardCount: number): RunFiles {
  const base = syntheticRun({ verdict: "invalid", operations: 1000 });
  const ops = [...roleLines(shardCount), ...base.ops.map((op) => ({ ...op, shard: busyShard }))];
  ops.sort((a, b) => a.time - b.time);
  const keyShards = new KeyShards();
  for (const op of ops) keyShards.push(op);
  const failovers = [{ from: "n2", to: "n3", at: 11.2e9, shard: busyShard }];
  const exercised = {
    leader: "reported",
    failovers,
    restarts: 1,
    fullRestarts: 0,
    skipped: [],
  } as const;
  const faults = [
    fault("partition", ["n2"], 9.6),
    fault("pause", ["n11"], 11),
    fault("kill", ["n29"], 16),
    fault("partition", zones.a, 22),
  ];
  const result = { ...base.result, bug: null, nodes, roles, zones, faults, exercised };
  return {
    result: { ...result, sentence: sentenceFor({ ...result, ops }) },
    table: base.table,
    logs: {},
    trace: {},
    around: { traces: {}, windows: [], messages: noMessages, logs: {} },
    reportedRoles: reportedRoles(ops),
    keyShards,
  };
}

function roleLines(shardCount: number): Op[] {
  const lines: Op[] = [];
  const report = (seconds: number, value: RoleReport) =>
    lines.push({
      index: 0,
      time: seconds * 1e9,
      process: "nemesis",
      type: "info",
      f: "role",
      value,
    });
  for (const node of roles.meta)
    report(0, { node, group: "meta", role: node === "n26" ? "leader" : "follower" });
  for (let count = 0; count < shardCount; count++) {
    const shard = count === 0 ? busyShard : `s${count}`;
    const first = (count % 5) * 5;
    for (const [place, node] of nodes.slice(first, first + 5).entries()) {
      report(0, { node, shard, role: place === (count % 3) + 1 ? "leader" : "follower", term: 1 });
    }
  }
  report(11, { node: "n3", shard: busyShard, role: "leader", term: 2 });
  report(13, { node: "n2", shard: busyShard, role: "follower", term: 2 });
  if (shardCount > 5) {
    report(20, { node: "n4", shard: "s5", role: "none" });
    report(21, { node: "n9", shard: "s5", role: "leader", term: 2 });
  }
  return lines;
}

function fault(
  kind: "partition" | "pause" | "kill",
  targets: string[],
  seconds: number,
): FaultResult {
  const cut = nodes.flatMap((from) =>
    nodes.flatMap((to) => (targets.includes(from) === targets.includes(to) ? [] : { from, to })),
  );
  return {
    id: `${kind}-${Math.floor(seconds)}`,
    fault: kind,
    targets,
    detail: {},
    effect: { partition: { cut }, pause: { paused: targets }, kill: { down: targets } }[kind],
    injectedAt: seconds * 1e9,
    healedAt: (seconds + 3) * 1e9,
    effective: true,
    evidence: "",
    skipped: null,
  };
}
