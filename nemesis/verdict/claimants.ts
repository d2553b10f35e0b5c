import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Claim, Failover, Seat, Write } from "./seat.ts";

// Failover detection for shards that the system file does not declare. A claimant is a node that reports that it is the leader,
// and a seat is the position of leader in one shard. A fault hits the nodes that it targets.

type Shard = {
  readonly first: NodeName;
  leader: NodeName;
  isServing: boolean;
  failovers: Failover[];
};

/**
 * Follows several nodes that all claim to lead, each presumably a shard of its own. The members of these shards are unknown.
 * A promotion therefore counts as a failover only if a fault hit exactly one claimant, and no other claimant stepped down.
 */
export class Claimants {
  readonly nodes: readonly NodeName[];
  /** Without followers, every node leads and nothing can fail over. */
  hasFollowers: boolean;
  readonly #claiming: () => readonly NodeName[];
  readonly #shards: Shard[];
  /** The only shard whose leader the latest fault hit, with its state at that time. */
  #hit: { readonly shard: Shard; readonly before: Shard; candidate?: Claim | undefined } | null =
    null;
  #hasFaults = false;
  #isForwarding = false;

  constructor(claiming: () => readonly NodeName[], hasFollowers: boolean) {
    this.#claiming = claiming;
    this.hasFollowers = hasFollowers;
    this.nodes = [...claiming()].sort(
      (one, other) => one.length - other.length || (one < other ? -1 : 1),
    );
    this.#shards = this.nodes.map((first) => ({
      first,
      leader: first,
      isServing: false,
      failovers: [],
    }));
  }

  seats(whole: Seat): Seat[] {
    const claiming = this.#claiming();
    return this.#shards.map(({ first, leader, ...rest }) => ({
      ...whole,
      ...rest,
      name: `${whole.shard === undefined ? "the shard" : whole.name} of ${first}`,
      leader: claiming.includes(leader) ? leader : null,
      isSettled: claiming.includes(leader) && claiming.length <= this.nodes.length,
      nodes: whole.nodes.filter((node) => node === leader || !this.#ledBy(node)),
      wasForced: rest.failovers.length > 0,
      canFailOver: this.hasFollowers,
    }));
  }

  onFault(targets: readonly NodeName[]): void {
    this.#hasFaults = true;
    this.#hit = null;
    this.#fillVacancies();
    const [shard, other] = this.#shards.filter(({ leader }) => targets.includes(leader));
    if (shard !== undefined && other === undefined) this.#hit = { shard, before: { ...shard } };
  }

  /** `isInFault`: the latest fault is still active. */
  onChange(change: Claim, isLeader: boolean, isInFault: boolean): void {
    const hit = this.#hit;
    const own = this.#ledBy(change.node);
    if (hit !== null && own !== undefined && own !== hit.shard && !isLeader) {
      // The promoted node may have replaced this claimant instead.
      Object.assign(hit.shard, hit.before);
      this.#hit = null;
    } else if (hit !== null && own === undefined && hit.shard.leader === hit.before.leader) {
      if (isLeader && isInFault) hit.candidate = change;
      else if (hit.candidate?.node === change.node) hit.candidate = undefined;
    }
    this.#fillVacancies();
  }

  onWrite({ node, invokedAt, at }: Write): void {
    const own = this.#ledBy(node);
    if (own !== undefined) {
      own.isServing = true;
      return;
    }
    const hit = this.#hit;
    // In a healthy cluster, this node has forwarded the write to any of the shards. Later, it may just have been promoted.
    this.#isForwarding ||= !this.#hasFaults || node === null;
    if (this.#isForwarding) for (const shard of this.#shards) shard.isServing = true;
    if (hit?.candidate === undefined || invokedAt < hit.candidate.since) return;
    const { shard, candidate } = hit;
    if (node !== candidate.node && !this.#isForwarding) return;
    shard.failovers = [...shard.failovers, { from: shard.leader, to: candidate.node, at }];
    shard.leader = candidate.node;
    hit.candidate = undefined;
  }

  #ledBy(node: NodeName | null): Shard | undefined {
    return this.#shards.find(({ leader }) => leader === node);
  }

  /** Gives later faults a target after a change that cannot be attributed to a shard. */
  #fillVacancies(): void {
    const claiming = this.#claiming();
    const free = claiming.filter(
      (node) => !this.#ledBy(node) && node !== this.#hit?.candidate?.node,
    );
    for (const shard of this.#shards)
      if (!claiming.includes(shard.leader)) shard.leader = free.shift() ?? shard.leader;
  }
}
