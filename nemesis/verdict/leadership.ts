import { isReadOnly, type Op } from "porcupine-ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Effect } from "../effect.ts";

/** Another node became the leader and acknowledged a write at `at`, in nanoseconds of the run. */
export type Failover = { readonly from: NodeName; readonly to: NodeName; readonly at: number };

/**
 * How the leader is known. `reported`: the nodes say so. `inferred`: only one node accepts writes. `several`:
 * several nodes accept writes, or claim to lead. `unknown`: too few responses name a node.
 */
export type LeaderSource = "reported" | "inferred" | "several" | "unknown";

/** The value of a history line `role`, written when a node reports another role or term than before. */
export type RoleReport = {
  readonly node: NodeName;
  /** `unknown`: the node stopped responding to status requests. */
  readonly role: "leader" | "follower" | "unknown";
  readonly term?: number;
};

/** An acknowledged write. Times are nanoseconds of the run. */
export type Write = { readonly invokedAt: number; readonly at: number };

/** A node that has acknowledged no write for this long no longer counts as accepting writes. */
const silentNs = 1e9;
/** Fewer writes before the first fault do not show that only one node accepts them. */
const writesToInferMin = 10;

/**
 * Follows a history line by line and works out which node is the leader. The nemesis asks it during the run, and the verdict
 * asks it afterwards, so both count the same failovers.
 */
export class Leadership {
  readonly failovers: Failover[] = [];
  /** The number of acknowledged writes. */
  writeCount = 0;
  readonly #nodeCount: number;
  /** Each node's last role other than `unknown`. */
  readonly #roles = new Map<NodeName, RoleReport>();
  readonly #silent = new Set<NodeName>();
  readonly #invokedAt = new Map<Op["process"], number>();
  /** The last write by the node that acknowledged it; null for responses that name no node. */
  readonly #writes = new Map<NodeName | null, Write>();
  #leader: { readonly node: NodeName; readonly since: number } | null = null;
  /** A node that claims to lead, but has not confirmed that with a write yet. */
  #candidate: { readonly node: NodeName; readonly since: number } | null = null;
  #isReported = false;
  #hasFaults = false;
  #writesBeforeFaults = 0;
  #hasSeveralWriters = false;
  #hasSeveralLeaders = false;

  constructor(nodeCount: number) {
    this.#nodeCount = nodeCount;
  }

  get source(): LeaderSource {
    if (this.#isReported) return this.#hasSeveralLeaders ? "several" : "reported";
    if (this.#hasSeveralWriters) return "several";
    return this.#writesBeforeFaults >= writesToInferMin ? "inferred" : "unknown";
  }

  get knowsLeader(): boolean {
    return this.source === "reported" || this.source === "inferred";
  }

  /** The current leader. Null if there is none, or more than one. */
  leaderAt(nowNs: number): NodeName | null {
    if (!this.knowsLeader) return null;
    const writers = [...this.#writes].flatMap(([node, { at }]) =>
      node !== null && nowNs - at < silentNs ? node : [],
    );
    const [only = null, other] = this.#isReported ? this.#claimants() : writers;
    return other === undefined ? only : null;
  }

  /** Whether a write that was invoked after this moment has been acknowledged, by a node other than `but`. */
  hasWrittenSince(sinceNs: number, but?: NodeName): boolean {
    return [...this.#writes].some(([node, { invokedAt }]) => node !== but && invokedAt >= sinceNs);
  }

  /** Where several nodes accept writes: those that have acknowledged a write that was invoked after this moment. */
  writersSince(sinceNs: number): NodeName[] {
    if (this.source !== "several") return [];
    return [...this.#writes].flatMap(([node, { invokedAt }]) =>
      node !== null && invokedAt >= sinceNs ? node : [],
    );
  }

  push(op: Op): void {
    if (op.process === "nemesis") {
      if (op.f === "role") this.#onRole(op.value as RoleReport, op.time);
      else if (op.f === "inject") this.#onFault((op.value as { effect?: Effect }).effect);
      return;
    }
    if (op.type === "invoke") {
      if (!isReadOnly(op)) this.#invokedAt.set(op.process, op.time);
      return;
    }
    const invokedAt = this.#invokedAt.get(op.process);
    if (invokedAt === undefined) return;
    this.#invokedAt.delete(op.process);
    if (op.type === "ok") this.#onWrite(op.node ?? null, { invokedAt, at: op.time });
  }

  #onFault(effect: Effect | undefined): void {
    this.#hasFaults = true;
    if (effect?.down?.length !== this.#nodeCount) return;
    // After a full stop the nodes elect a leader from scratch, which is no failover.
    this.#leader = null;
    this.#candidate = null;
  }

  #onRole(report: RoleReport, time: number): void {
    const { node, role } = report;
    if (role === "unknown") {
      this.#silent.add(node);
      return;
    }
    const before = this.#roles.get(node);
    this.#silent.delete(node);
    this.#roles.set(node, report);
    if (this.#candidate?.node === node && role !== "leader") this.#candidate = null;
    if (role !== "leader") return;
    this.#isReported = true;
    // A deposed leader that returns from a pause or a restart may repeat its old claim.
    const isRepeated = before?.role === "leader" && before.term === report.term;
    if (isRepeated && this.#leader !== null) return;
    if (this.#claimants().includes(node)) this.#candidate = { node, since: time };
  }

  /** The responding nodes that claim to lead in the highest term. */
  #claimants(): NodeName[] {
    const claims = [...this.#roles.values()].filter(
      ({ node, role }) => role === "leader" && !this.#silent.has(node),
    );
    const highest = Math.max(...claims.map(({ term = 0 }) => term));
    return claims.filter(({ term = 0 }) => term === highest).map(({ node }) => node);
  }

  #onWrite(node: NodeName | null, write: Write): void {
    if (this.#isReported) this.#confirmCandidate(node, write);
    else if (node !== null) this.#inferLeader(node, write);
    this.#writes.set(node, write);
    this.writeCount += 1;
  }

  #confirmCandidate(node: NodeName | null, { invokedAt, at }: Write): void {
    const candidate = this.#candidate;
    if (!this.#hasFaults) this.#hasSeveralLeaders = this.#claimants().length > 1;
    if (candidate === null || invokedAt < candidate.since) return;
    const from = this.#leader?.node;
    // An isolated leader may still acknowledge writes.
    if (node === from && from !== candidate.node) return;
    this.#candidate = null;
    this.#takeOver(candidate.node, at);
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
    // Both accepted writes for a while, and this one is left.
    else if (isSilent(leader.node)) this.#leader = { node, since: at };
  }

  #takeOver(node: NodeName, at: number): void {
    const from = this.#leader?.node;
    if (this.#hasFaults && from !== undefined && from !== node) {
      this.failovers.push({ from, to: node, at });
    }
    this.#leader = { node, since: at };
  }
}
