import type { NodeEnv, NodeName } from "../../../interfaces/node-env.ts";
import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import type { RaftNode } from "../raft/raft-node.ts";
import { type Placement, replicaCount, type Send, type ToMaster } from "./messages.ts";
import type { Chunk, Entry, Metadata } from "./metadata.ts";
import type { FileRules } from "./rules.ts";

export type MasterParts = {
  readonly env: NodeEnv;
  readonly nodes: readonly NodeName[];
  readonly raft: RaftNode<boolean>;
  readonly metadata: Metadata;
  readonly rules: FileRules;
  readonly send: Send;
};

type Heartbeat = ToMaster & { readonly type: "heartbeat" };
/** A chunk that is moving to a new version. `next` is set once that version is reserved. */
type Move = { readonly begunMs: number; next: Placement | null; readonly copied: Set<NodeName> };

/** The chunks of a chunkserver that is silent for this long are copied to other chunkservers. */
const silentMs = 700;
/** A move that has not finished after this long starts again with a new version. */
const moveMs = 700;

/**
 * Manages chunks for the master of one term. It grants leases and identifies garbage. If a chunk has fewer than three intact,
 * reachable replicas, it places a new version on three chunkservers. A replica that misses this keeps the old version, which
 * marks it as stale.
 */
export class Placer {
  readonly term: number;
  readonly #parts: MasterParts;
  readonly #rng: Rng;
  /** The previous master may have granted any lease up to this time. */
  readonly #sinceMs: number;
  readonly #heard = new Map<NodeName, { readonly atMs: number; readonly heartbeat: Heartbeat }>();
  readonly #leasedMs = new WeakMap<Chunk, number>();
  readonly #moves = new WeakMap<Chunk, Move>();

  constructor(parts: MasterParts, term: number) {
    this.term = term;
    this.#parts = parts;
    this.#rng = createRng(parts.env.randomSeed());
    this.#sinceMs = this.#nowMs();
  }

  receive(from: NodeName, frame: ToMaster): void {
    const { raft, metadata } = this.#parts;
    if (frame.type === "heartbeat") {
      this.#heard.set(from, { atMs: this.#nowMs(), heartbeat: frame });
      // A deposed master must not grant leases or declare replicas garbage.
      raft.read((refusal) => refusal === null && this.#grant(from, frame));
      return;
    }
    const chunk = metadata.chunks.get(frame.id);
    const move = chunk && this.#moves.get(chunk);
    if (move?.next?.version !== frame.version || move.copied.has(from)) return;
    move.copied.add(from);
    if (move.next.replicas.every((node) => move.copied.has(node))) {
      raft.propose({ f: "place", placement: move.next } satisfies Entry, () => undefined);
    }
  }

  #grant(to: NodeName, { sentMs, sound, corrupt }: Heartbeat): void {
    const {
      metadata: { chunks },
      rules,
      send,
    } = this.#parts;
    const nowMs = this.#nowMs();
    const leases: Placement[] = [];
    for (const chunk of chunks.values()) {
      if (chunk.placement.replicas[0] !== to || this.#needsMove(chunk, nowMs)) continue;
      this.#leasedMs.set(chunk, nowMs);
      leases.push(chunk.placement);
    }
    const garbage: [number, number][] = [];
    for (const report of [sound, corrupt]) {
      for (const id in report) {
        const [chunk, version = 0] = [chunks.get(Number(id)), report[id]];
        const isStale = chunk !== undefined && !rules.isCurrent(version, chunk.placement.version);
        if (chunk === undefined || isStale) garbage.push([Number(id), version]);
      }
    }
    send(to, { type: "leases", sentMs, leases, garbage });
  }

  tick(): void {
    const { env, nodes, metadata } = this.#parts;
    if (this.#alive().length === nodes.length)
      env.trace({ kind: "round", chunks: [...metadata.chunks.keys()] });
    this.repair();
  }

  /** Starts moving the chunks that need a new version. */
  repair(): void {
    const { env, raft, metadata } = this.#parts;
    const nowMs = this.#nowMs();
    for (const chunk of metadata.chunks.values()) {
      if (
        !this.#needsMove(chunk, nowMs) ||
        this.#isMoving(chunk, nowMs) ||
        this.#sourceOf(chunk) === undefined
      )
        continue;
      const move: Move = { begunMs: nowMs, next: null, copied: new Set() };
      this.#moves.set(chunk, move);
      raft.propose({ f: "reserve", id: chunk.placement.id } satisfies Entry, (refusal, isDone) => {
        if (refusal !== null || !isDone || this.#moves.get(chunk) !== move) return;
        env.reach("after-new-version");
        this.#seal(chunk, move);
      });
    }
  }

  #seal(chunk: Chunk, move: Move): void {
    // Choose the source again, because a lease may have been granted before the version was reserved.
    const source = this.#sourceOf(chunk);
    if (source === undefined) return;
    const { id, version: from, replicas } = chunk.placement;
    const alive = this.#rng.shuffle(this.#alive());
    const chosen = new Set([source, ...alive.filter((node) => replicas.includes(node)), ...alive]);
    move.next = { id, version: chunk.reserved, replicas: [...chosen].slice(0, replicaCount) };
    this.#parts.send(source, { type: "seal", from, next: move.next });
  }

  /** Chooses the next version's data source and primary: the current primary, or another node once the lease expires. */
  #sourceOf(chunk: Chunk): NodeName | undefined {
    const {
      id,
      version,
      replicas: [primary],
    } = chunk.placement;
    const { rules } = this.#parts;
    const alive = this.#alive();
    if (alive.length < replicaCount) return undefined;
    const sources = alive.filter((node) => {
      const held = this.#heard.get(node)?.heartbeat.sound[id];
      return version === 0 || (held !== undefined && rules.isCurrent(held, version));
    });
    const isFree =
      version === 0 ||
      rules.isLeaseOver(this.#nowMs() - (this.#leasedMs.get(chunk) ?? this.#sinceMs));
    return isFree ? this.#rng.shuffle(sources)[0] : sources.find((node) => node === primary);
  }

  #isMoving(chunk: Chunk, nowMs: number): boolean {
    return nowMs - (this.#moves.get(chunk)?.begunMs ?? -Infinity) < moveMs;
  }

  #needsMove({ placement: { id, version, replicas }, reserved }: Chunk, nowMs: number): boolean {
    if (version === 0 || reserved > version) return true;
    return replicas.some((node) => {
      const heard = this.#heard.get(node);
      const isCorrupt =
        heard?.heartbeat.corrupt[id] === version && this.#parts.rules.replacesCorrupt();
      return isCorrupt || nowMs - (heard?.atMs ?? this.#sinceMs) > silentMs;
    });
  }

  #alive(): NodeName[] {
    const nowMs = this.#nowMs();
    return this.#parts.nodes.filter(
      (node) => nowMs - (this.#heard.get(node)?.atMs ?? -Infinity) <= silentMs,
    );
  }

  #nowMs(): number {
    return this.#parts.env.clock.now() / 1e6;
  }
}
