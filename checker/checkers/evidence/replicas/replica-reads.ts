import { canonicalJson } from "../../../base/json.ts";
import type { Op } from "../../../history/history.ts";
import { checkedLines, type Round } from "../../../history/nemesis-lines.ts";
import { type Operations, valueAt } from "../../../history/operations.ts";
import { hasAnswer } from "../reads.ts";

// After the final heal, a run reads every key through every node, in rounds. This file collects those reads for `convergence`.
// The line `round` follows the reads of its round, and its `readers` say which node each process read from.

export type ReplicaRead = {
  readonly row: number;
  readonly round: number;
  /** The node that served the read or, if the client did not name one, the node that the read was sent to. */
  readonly node: string;
  readonly sentTo: string;
};

/** The lines `round` of a history. */
export function roundsIn(ops: readonly Op[]): (Round & { readonly index: number })[] {
  return checkedLines
    .named(ops, "round")
    .map(({ index, value }) => ({ index, readers: value.readers ?? {} }));
}

/** For each key, the last read through each node that got a response in any round. */
export function lastReads(
  operations: Operations,
  rounds: ReturnType<typeof roundsIn>,
): ReplicaRead[][] {
  const { count, call, process, key, node, nodes } = operations;
  const byKey = new Map<number | undefined, Map<string, ReplicaRead>>();
  let round = 0;
  for (let row = 0; row < count; row++) {
    while ((rounds[round]?.index ?? Infinity) < (call[row] ?? 0)) round++;
    const sentTo = rounds[round]?.readers[process[row] ?? -1];
    if (sentTo === undefined || !hasAnswer(operations, row)) continue;
    const byNode = byKey.getOrInsertComputed(key[row], () => new Map());
    byNode.set(sentTo, { row, round, sentTo, node: nodes[node[row] ?? -1] ?? sentTo });
  }
  return [...byKey.values()].map((reads) => [...reads.values()].sort((a, b) => a.row - b.row));
}

export function ofLastRound(reads: readonly ReplicaRead[]): ReplicaRead[] {
  return reads.filter(({ round }) => round === reads.at(-1)?.round);
}

/** How the results of a model's reads are compared. */
export type Comparison = { readonly absent: unknown; readonly isUnordered?: boolean };

/** The reads that returned one state. */
export type Side = { readonly value: unknown; readonly reads: ReplicaRead[] };

/** Groups reads by the state that they returned, with the largest group first. */
export function sidesOf(
  { values, output }: Operations,
  reads: readonly ReplicaRead[],
  { absent, isUnordered }: Comparison,
): Side[] {
  const sides = new Map<string, Side>();
  for (const read of reads) {
    const value = valueAt(values, output, read.row) ?? absent;
    const state = canonicalJson(
      isUnordered && Array.isArray(value) ? value.map((one) => canonicalJson(one)).sort() : value,
    );
    sides.getOrInsert(state, { value, reads: [] }).reads.push(read);
  }
  return [...sides.values()].sort((a, b) => nodesOf(b.reads).length - nodesOf(a.reads).length);
}

/** `localeCompare` would create a collator for each comparison. */
let collator: Intl.Collator | undefined;

export function nodesOf(reads: readonly ReplicaRead[]): string[] {
  const nodes = [...new Set(reads.map(({ node }) => node))];
  collator ??= new Intl.Collator("en", { numeric: true });
  return nodes.sort(collator.compare);
}
