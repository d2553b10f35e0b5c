import type { Op } from "./history.ts";
import { checkedLines, type Electorate, type RoleReport } from "./nemesis-lines.ts";

/**
 * Names the nodes that have one leader among them (an electorate), such as `shard a` or the role `meta`. The name is unique,
 * because that of a role has no space. Empty for the rest of the cluster.
 */
export function electorateName({ shard, group }: Electorate): string {
  return shard === undefined ? (group ?? "") : `shard ${shard}`;
}

/** Follows a history line by line, and works out which shard each operation belongs to. */
export class ShardMap {
  readonly #byNode = new Map<string, Set<string>>();
  readonly #byKey = new Map<string, string>();
  #hasFaults = false;
  /** Nodes of different shards served one key in a healthy cluster, so the responding node says nothing about the shard. */
  #isForwarding = false;

  push(op: Op): void {
    const line = checkedLines.read(op);
    if (line !== undefined) {
      if (line.f === "role") this.#onRole(line.value);
      this.#hasFaults ||= line.f === "inject";
      return;
    }
    const shard = this.#servedBy(op);
    if (shard === undefined || op.key === undefined) return;
    const hasMoved = (this.#byKey.get(op.key) ?? shard) !== shard;
    this.#byKey.set(op.key, shard);
    if (!hasMoved || op.shard !== undefined || this.#hasFaults) return;
    this.#isForwarding = true;
    this.#byKey.clear();
  }

  /** The shard that the response names, or the only shard of the node that served it, or the last known shard of its key. */
  shardOf(op: Op): string | undefined {
    return this.#servedBy(op) ?? this.shardOfKey(op.key);
  }

  shardOfKey(key: string | undefined): string | undefined {
    return key === undefined ? undefined : this.#byKey.get(key);
  }

  #servedBy({ shard, type, node }: Op): string | undefined {
    if (shard !== undefined || type !== "ok" || this.#isForwarding) return shard;
    const own = node === undefined ? undefined : this.#byNode.get(node);
    return own?.size === 1 ? [...own][0] : undefined;
  }

  #onRole({ node, shard, role }: RoleReport): void {
    if (shard === undefined) return;
    const own = this.#byNode.get(node) ?? new Set();
    this.#byNode.set(node, own);
    if (role === "none") own.delete(shard);
    else own.add(shard);
  }
}
