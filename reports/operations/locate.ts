import type { Op } from "porcupine-ts";
import { electorateName, ShardMap } from "porcupine-ts/internal";
import { type ReportedRoles, reportAt, reportedRoles } from "../nodes/reported-roles.ts";
import type { CheckerResult } from "../result.ts";
import type { ClusterShape } from "../wording/node-list.ts";
import type { PairedOperation } from "./operation.ts";

/** Remembers what `ShardMap` said about each key over time, because keys move. */
export class KeyShards {
  readonly #map = new ShardMap();
  readonly #moves = new Map<string | null, { at: number; shard: string | undefined }[]>();

  push(op: Op): void {
    if (op.process === "nemesis" && op.value == null) return;
    this.#map.push(op);
    if (op.key === undefined || op.type === "invoke") return;
    const moves = this.#moves.get(op.key) ?? [];
    const shard = this.#map.shardOf(op);
    if (shard === moves.at(-1)?.shard) return;
    moves.push({ at: op.time, shard });
    this.#moves.set(op.key, moves);
  }

  shardAt(key: string | null, ns: number): string | undefined {
    return this.#moves.get(key)?.findLast(({ at }) => at <= ns)?.shard;
  }
}

type Place = ClusterShape & { readonly checks?: readonly CheckerResult[] };

/** The operations for which only Whitewater's own reads went over the wire. */
export function unsentIn(checks: readonly CheckerResult[]): Set<number> {
  const byOperation = Map.groupBy(
    checks.flatMap(({ responses = [] }) => responses),
    ({ operation }) => operation,
  );
  const unsent = [...byOperation].filter(([, own]) => own.every(({ isOwnRead }) => isOwnRead));
  return new Set(unsent.map(([operation]) => operation));
}

export type Locate = (operation: PairedOperation) => PairedOperation;

/**
 * Adds an operation's shard, and replaces `node` with `gateway` if that node only passed the request on. Such a node is outside
 * the shard, or takes part in no election of a system with roles. A Kubernetes Service, which is no node, is a gateway too.
 */
export function locator(
  { roles, nodes = [], checks = [] }: Place,
  reports: ReportedRoles = new Map(),
  shards?: KeyShards,
): Locate {
  // An electorate is a group of nodes with its own leader, such as a shard.
  const known = new Set([...reports.values()].flat().map(({ electorate }) => electorate));
  const unsent = unsentIn(checks);
  return (recorded) => {
    const isUnsent = unsent.has(recorded.index) && recorded.error === "ErrVersion";
    const operation = isUnsent ? { ...recorded, isUnsent } : recorded;
    const { key, node, call } = operation;
    const shard = shards?.shardAt(key, operation.return ?? call);
    const located = shard === undefined ? operation : { ...operation, shard };
    if (node === null) return located;
    const passedOn = (): PairedOperation => ({ ...located, node: null, gateway: node });
    if (nodes.length > 0 && !nodes.includes(node)) return passedOn();
    if (reports.size === 0) return located;
    const name = electorateName(located);
    // Roles are sampled, so a new member may serve before its first report.
    const isGateway = known.has(name)
      ? reportAt(reports, { node, electorate: name }, Infinity) === undefined
      : roles !== undefined && !reports.has(node);
    return isGateway ? passedOn() : located;
  };
}

/** The locator for a history in memory. */
export function locatorFor(ops: readonly Op[], cluster: Place): Locate {
  const shards = new KeyShards();
  for (const op of ops) shards.push(op);
  return locator(cluster, reportedRoles(ops), shards);
}
