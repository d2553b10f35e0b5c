import type { Op } from "porcupine-ts";
import {
  electorateName,
  isReadOnly,
  isServed,
  type RoleReport,
  ShardMap,
} from "porcupine-ts/internal";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import { Election } from "./election.ts";
import { type FaultValues, faultLines } from "./fault-records.ts";
import type { Claim, Failover, Seat, Write } from "./seat.ts";

// An electorate is a set of nodes that elect one leader: a shard, a role, or the rest of the cluster. A seat is one position of
// leader. A cluster with shards or several electorates is divided. Claimants are nodes that each lead an undeclared shard.

/**
 * How the leader is known. `reported`: the nodes say so. `inferred`: only one node accepts writes. `several`:
 * several nodes accept writes, or claim to lead. `unknown`: too few responses name a node.
 */
export type LeaderSource = "reported" | "inferred" | "several" | "unknown";

/** The default of `shards.failovers`. */
const shardFailoversDefault = 5;
/** A node that has acknowledged no write for this long no longer counts as accepting writes. */
const silentNs = 1e9;
/** Fewer writes before the first fault do not show that only one node accepts them. */
const writesToInferMin = 10;

/**
 * Follows a history line by line and works out which nodes lead. The nemesis asks it during the run, and the verdict
 * asks it afterwards, so both count the same failovers.
 */
export class Leadership {
  /** The number of acknowledged writes. */
  writeCount = 0;
  /** By node: when it last served a write, and when it last did not. */
  readonly endedNs: Record<"served" | "unserved", Map<NodeName, number>> = {
    served: new Map(),
    unserved: new Map(),
  };
  /** The nodes that acknowledged the writes before the first fault, without direct repeats. */
  readonly #firstTurns: NodeName[] = [];
  readonly #nodeCount: number;
  readonly #topology: Partial<Topology>;
  readonly #elections = new Map<string, Election>();
  readonly #shardMap = new ShardMap();
  /** The shards that acknowledged a write, in the order of their first. */
  readonly #written = new Set<string>();
  /** The shards whose latest write was not served. */
  readonly #failing = new Set<string>();
  /** The nodes that acknowledged a write of an unknown shard. */
  readonly #unattributed = new Set<NodeName | null>();
  readonly #reporters = new Set<NodeName>();
  readonly #invokedAt = new Map<Op["process"], number>();
  /** The last write by the node that acknowledged it. */
  readonly #writes = new Map<NodeName | null, Write>();
  readonly #inferredFailovers: Failover[] = [];
  /** The leader according to the writes. */
  #leader: Claim | null = null;
  #lastWriteNs = -1;
  #isReported = false;
  #areShardsNamed = false;
  #hasFaults = false;
  #writesBeforeFaults = 0;
  #hasSeveralWriters = false;

  constructor(nodeCount: number, topology: Partial<Topology> = {}) {
    this.#nodeCount = nodeCount;
    this.#topology = topology;
  }

  get source(): LeaderSource {
    const [only] = this.#led();
    if (only !== undefined)
      return !this.isDivided && (only.hadTie || only.claimants) ? "several" : "reported";
    const { entry, roles, services = {} } = this.#topology;
    const entryCount = (roles && entry?.length) ?? this.#nodeCount;
    // Services and gateways hide which of the nodes behind them accept writes.
    if (Object.keys(services).length > 0) return "unknown";
    if (entryCount < this.#nodeCount && (entryCount === 1 || this.#hasSeveralWriters))
      return "unknown";
    if (this.#hasSeveralWriters) return "several";
    return this.#writesBeforeFaults >= writesToInferMin ? "inferred" : "unknown";
  }

  /** The nodes that accepted writes side by side before the first fault, but have served none since `sinceNs`. */
  formerWriters(sinceNs: number): NodeName[] {
    const nodes = [...new Set(this.#firstTurns)];
    // Where only leaders accept writes, a failover rightly changes the writers. A change of leader gives each only one turn.
    if (this.isDivided || this.#firstTurns.length <= nodes.length + 1) return [];
    return nodes.filter((node) => (this.endedNs.served.get(node) ?? 0) < sinceNs);
  }

  get knowsLeader(): boolean {
    return this.source === "reported" || this.source === "inferred";
  }

  /** Whether the cluster has shards, declared or not, or several roles with a leader. */
  get isDivided(): boolean {
    const [first, second] = this.#led();
    return (
      second !== undefined || first?.electorate.shard !== undefined || this.claimants.length > 0
    );
  }

  /** The first leaders of the undeclared shards. */
  get claimants(): NodeName[] {
    return this.#led().flatMap(({ claimants }) => (claimants?.hasFollowers ? claimants.nodes : []));
  }

  /** Whether the shard of every acknowledged write is known. Otherwise, each shard counts as serving. */
  get knowsShards(): boolean {
    return this.#unattributed.size === 0;
  }

  /** The shards that responses named, but that no node has claimed to lead. */
  get unreportedShards(): string[] {
    return [...this.#written].filter(
      (shard) => !this.#elections.get(electorateName({ shard }))?.hasHadLeader,
    );
  }

  /** The shards that lost all their nodes, as in a merge, before a fault made them fail over. */
  get goneShards(): string[] {
    const seats = this.#led().flatMap((election) => election.seats());
    return seats.flatMap(({ shard, nodes, wasForced }) =>
      nodes.length > 0 || wasForced ? [] : (shard ?? []),
    );
  }

  get failovers(): readonly Failover[] {
    if (!this.#isReported) return this.#inferredFailovers;
    const all = this.#led().flatMap((one) => one.seats().flatMap(({ failovers }) => failovers));
    return all.sort((one, other) => one.at - other.at);
  }

  /** Empty unless the cluster is divided. A shard that no node reports any more is left out. */
  seats(): Seat[] {
    const isIdle = ({ shard }: Seat) =>
      shard !== undefined && this.knowsShards && !this.#written.has(shard);
    return (this.isDivided ? this.#led() : [])
      .flatMap((election) => election.seats())
      .filter(({ nodes }) => nodes.length > 0)
      .map((seat) => (isIdle(seat) ? { ...seat, isServing: false } : seat));
  }

  /** The seats whose leaders a sequential schedule must hit. The limit keeps the first shards to serve, so that the choice is stable. */
  targets(): Seat[] {
    const serving = this.seats().filter(
      ({ isServing, shard }) => isServing || this.#mayGetForwarded(shard),
    );
    const present = new Set(serving.flatMap(({ shard }) => shard ?? []));
    const chosen = [...new Set([...this.#written, ...present])]
      .filter((shard) => present.has(shard))
      .slice(0, this.#topology.shards?.failovers ?? shardFailoversDefault);
    return serving
      .filter(({ shard }) => shard === undefined || chosen.includes(shard))
      .sort((one, other) => Number(other.isServing) - Number(one.isServing));
  }

  /** The current leader, or one of the leaders of a divided cluster. Null while a leader is missing or disputed, or a shard fails writes. */
  leaderAt(nowNs: number): NodeName | null {
    if (!this.knowsLeader) return null;
    if (this.#isReported) {
      const seats = this.isDivided ? this.targets() : this.#led().flatMap((one) => one.seats());
      const isWell = ({ isSettled, shard = "" }: Seat) => isSettled && !this.#failing.has(shard);
      return seats.every(isWell) ? (seats[0]?.leader ?? null) : null;
    }
    const [only = null, other] = [...this.#writes].flatMap(([node, { at }]) =>
      node !== null && nowNs - at < silentNs ? node : [],
    );
    return other === undefined ? only : null;
  }

  /** The leader of each seat, or the only one. Null stands for one that is not known. */
  leadersAt(nowNs: number): (NodeName | null)[] {
    return this.isDivided ? this.seats().map(({ leader }) => leader) : [this.leaderAt(nowNs)];
  }

  /** Whether a write that was invoked after this moment has been acknowledged, by a node other than `but`. */
  hasWrittenSince(sinceNs: number, ...but: readonly NodeName[]): boolean {
    return [...this.#writes].some(
      ([node, { invokedAt }]) => !but.includes(node ?? "") && invokedAt >= sinceNs,
    );
  }

  /** Whether a write was in flight at or after this moment, whatever its outcome. */
  hasSentWriteSince(sinceNs: number): boolean {
    return this.#invokedAt.size > 0 || this.#lastWriteNs >= sinceNs;
  }

  /** Where several nodes accept writes: those that have acknowledged a write that was invoked after this moment. */
  writersSince(sinceNs: number): NodeName[] {
    if (this.source !== "several") return [];
    return [...this.#writes].flatMap(([node, { invokedAt }]) =>
      node !== null && invokedAt >= sinceNs ? node : [],
    );
  }

  push(op: Op): void {
    this.#shardMap.push(op);
    const line = faultLines.read(op);
    if (line !== undefined) {
      if (line.f === "role") this.#onRole(line.value, op.time);
      else if (line.f === "inject") this.#onFault(line.value);
      else if (line.f === "heal")
        for (const election of this.#elections.values()) election.onHeal();
      return;
    }
    if (op.type === "invoke") {
      if (!isReadOnly(op)) this.#invokedAt.set(op.process, op.time);
      return;
    }
    const invokedAt = this.#invokedAt.get(op.process);
    if (invokedAt === undefined) return;
    this.#invokedAt.delete(op.process);
    this.#lastWriteNs = op.time;
    if (op.node !== undefined) {
      this.endedNs[isServed(op) ? "served" : "unserved"].set(op.node, op.time);
      if (op.type === "ok" && !this.#hasFaults && this.#firstTurns.at(-1) !== op.node)
        this.#firstTurns.push(op.node);
    }
    this.#areShardsNamed ||= op.shard !== undefined;
    const shard = this.#shardMap.shardOf(op);
    if (shard !== undefined) this.#failing[isServed(op) ? "delete" : "add"](shard);
    if (op.type === "ok") this.#onWrite({ node: op.node ?? null, invokedAt, at: op.time }, shard);
  }

  /** A shard whose nodes never respond to a write may still get writes through other nodes. */
  #mayGetForwarded(shard: string | undefined): boolean {
    return shard !== undefined && !this.#areShardsNamed && !this.#written.has(shard);
  }

  #led(): Election[] {
    return [...this.#elections.values()].filter(({ hasHadLeader }) => hasHadLeader);
  }

  #onFault({ targets = [], effect = {} }: FaultValues["inject"]): void {
    this.#hasFaults = true;
    const isFullStop = effect.down?.length === this.#nodeCount;
    if (isFullStop) this.#leader = null;
    for (const election of this.#elections.values()) election.onFault(targets, effect, isFullStop);
  }

  #onRole(report: RoleReport, time: number): void {
    const name = electorateName(report);
    const election = this.#elections.get(name) ?? new Election(report, this.#hasFaults);
    this.#elections.set(name, election);
    election.onRole(report, time);
    this.#isReported ||= election.hasHadLeader;
    // The first writes may precede a node's first report.
    if (!this.#reporters.has(report.node)) this.#unattributed.delete(report.node);
    this.#reporters.add(report.node);
  }

  #onWrite(write: Write, shard: string | undefined): void {
    if (shard === undefined) this.#unattributed.add(write.node);
    else this.#written.add(shard);
    for (const election of this.#elections.values())
      if (
        shard === undefined ||
        (election.electorate.shard ?? shard) === shard ||
        this.#mayGetForwarded(election.electorate.shard)
      )
        election.onWrite(write);
    if (!this.#isReported && write.node !== null) this.#inferLeader(write.node, write);
    this.#writes.set(write.node, write);
    this.writeCount += 1;
  }

  #inferLeader(node: NodeName, { invokedAt, at }: Write): void {
    const leader = this.#leader;
    if (!this.#hasFaults) this.#writesBeforeFaults += 1;
    if (leader === null) {
      this.#takeOver(node, at);
      return;
    }
    // A late response from the previous leader changes nothing.
    if (node === leader.node || invokedAt < leader.since) return;
    const isSilent = (one: NodeName): boolean =>
      at - (this.#writes.get(one)?.at ?? Number.NEGATIVE_INFINITY) >= silentNs;
    if (!this.#hasFaults) this.#hasSeveralWriters = true;
    else if (isSilent(node)) this.#takeOver(node, at);
    else if (isSilent(leader.node)) {
      // Both accepted writes for a while, and this one is left. If it had replaced the other, that one never took over again.
      const [first, back] = this.#inferredFailovers.slice(-2);
      if (first?.from === leader.node && first.to === node && back?.from === node)
        this.#inferredFailovers.pop();
      this.#leader = { node, since: at };
    }
  }

  #takeOver(node: NodeName, at: number): void {
    const from = this.#leader?.node;
    if (this.#hasFaults && from !== undefined && from !== node) {
      this.#inferredFailovers.push({ from, to: node, at });
    }
    this.#leader = { node, since: at };
  }
}
