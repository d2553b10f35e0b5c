import type { CheckResult, Op } from "porcupine-ts";
import { part, type StoryEvent, storyOf, withParts } from "porcupine-ts/internal";
import type { NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import type { ProtocolWatch } from "../../../interfaces/protocol.ts";
import { type Breach, healedAt, resultOfWatch } from "../invariant-violations.ts";
import { replicaCount } from "./messages.ts";

const invariantTexts = {
  "one-primary": "a chunk gets a new primary only after the old primary's lease expires",
  "replicas-restored": "every chunk has three intact replicas 4 s after all faults are healed",
  "garbage-collected": "the chunks of deleted files are removed 4 s after all faults are healed",
} as const;
const parts = [
  part("replicas-restored", "re-replication", "every chunk changed in the last 4 s"),
  part("garbage-collected", "garbage collection", "no file was deleted before the last 4 s"),
];
/** A round is a tick in which the master reaches all chunkservers. Counting rounds, not time, tolerates host stalls. */
const roundsMax = 20;
/** A master that moves this many chunks in those rounds may have more waiting, because its log limits the moves in flight. */
const busyChunksMin = 10;

type Held = { readonly version: number; readonly isSound: boolean; readonly time: number };
type Acted = { readonly node: NodeName; readonly version: number; readonly time: number };
type Found = Breach<keyof typeof invariantTexts>;

/**
 * The `chunks` check of the built-in GFS. From the traces, it tracks each chunk's primary and replicas. A node traces `asked`
 * before it checks its lease and `primary` afterwards, so only a primary that was asked after its successor acted is wrong.
 */
export class ChunkWatch implements ProtocolWatch {
  readonly #askedAt = new Map<NodeName, number>();
  /** For each chunk, the first node that acted as primary in its highest version. */
  readonly #primaries = new Map<number, Acted>();
  readonly #holders = new Map<number, Map<NodeName, Held>>();
  /** When a replica of each chunk was last dropped. */
  readonly #droppedAt = new Map<number, number>();
  /** When any node last stored a new version of each chunk, because the master placed or repaired it. */
  readonly #storedAt = new Map<number, number>();
  /** The most recent rounds, each with the chunks that the master knew. */
  readonly #rounds: { readonly time: number; readonly chunks: readonly number[] }[] = [];
  readonly #breaches: Found[] = [];
  /** For each chunk, the rounds of its last bit flips, one for each corrupt replica. */
  readonly #flipRounds = new Map<number, number[]>();
  #roundCount = 0;
  #flips = 0;

  observe(node: NodeName, record: TraceRecord, time: number): void {
    const { kind, id, version, chunks } = record as TraceRecord & {
      id: number;
      version: number;
      chunks: never[];
    };
    if (kind === "asked") this.#askedAt.set(node, time);
    else if (kind === "primary") this.#onPrimary(id, { node, version, time });
    else if (kind === "chunk") this.#onChunk(id, { node, version, time });
    else if (kind === "dropped") {
      this.#holdersOf(id).delete(node);
      this.#droppedAt.set(id, time);
    } else if (kind === "holds") this.#onStart(node, chunks, time);
    else if (kind === "flipped") this.#onFlip(id, node, time);
    else if (kind === "round") {
      this.#roundCount += 1;
      if (this.#rounds.push({ time, chunks }) > roundsMax) this.#rounds.shift();
    }
  }

  #holdersOf(id: number): Map<NodeName, Held> {
    return this.#holders.getOrInsertComputed(id, () => new Map());
  }

  #onChunk(id: number, { node, version, time }: Acted): void {
    this.#storedAt.set(id, time);
    this.#holdersOf(id).set(node, { version, isSound: true, time });
  }

  #onFlip(id: number, node: NodeName, time: number): void {
    this.#flips += 1;
    const holders = this.#holdersOf(id);
    holders.set(node, { version: holders.get(node)?.version ?? 0, isSound: false, time });
    const rounds = [...(this.#flipRounds.get(id) ?? []), this.#roundCount];
    const corrupt = [...holders.values()].filter(({ isSound }) => !isSound);
    this.#flipRounds.set(id, rounds.slice(-Math.min(corrupt.length, replicaCount)));
  }

  /** Whether bit flips hit as many replicas as a chunk has, too quickly for a repair. */
  #wasDestroyed(id: number): boolean {
    const rounds = this.#flipRounds.get(id) ?? [];
    return rounds.length === replicaCount && Math.max(...rounds) - Math.min(...rounds) < roundsMax;
  }

  #onStart(
    node: NodeName,
    chunks: readonly (readonly [number, number, boolean])[],
    time: number,
  ): void {
    for (const holders of this.#holders.values()) holders.delete(node);
    for (const [id, version, isSound] of chunks)
      this.#holdersOf(id).set(node, { version, isSound, time });
  }

  #onPrimary(id: number, acted: Acted): void {
    const { node, version, time } = acted;
    const newest = this.#primaries.get(id);
    if (newest === undefined || version > newest.version) this.#primaries.set(id, acted);
    else if (newest.node !== node && newest.time < (this.#askedAt.get(node) ?? 0)) {
      const eventOf = (one: Acted): StoryEvent => ({
        who: one.node,
        time: one.time,
        text: `serves a client as primary of version ${one.version}`,
      });
      this.#breaches.push({
        promise: "one-primary",
        time,
        nodes: [node, newest.node],
        observed: `${node} acted as primary of chunk ${id} at version ${version}, after ${newest.node} had become its primary at version ${newest.version}`,
        story: () =>
          storyOf(`Primaries of chunk ${id}`, [
            eventOf(newest),
            { ...eventOf(acted), mark: "wrong" },
          ]),
      });
    }
  }

  /** Whether the master moved many chunks that it knew in the first round, and had not stopped by the middle one. */
  #hasBacklog(): boolean {
    const [first, middle] = [this.#rounds[0], this.#rounds[roundsMax / 2]];
    if (first === undefined || middle === undefined) return false;
    const moves = first.chunks
      .map((id) => this.#storedAt.get(id) ?? 0)
      .filter((time) => time > first.time);
    return moves.length >= busyChunksMin && moves.some((time) => time > middle.time);
  }

  judge(ops: readonly Op[]): CheckResult {
    const [first, last] = [this.#rounds[0], this.#rounds[roundsMax - 1]];
    const isDue = first !== undefined && last !== undefined && first.time > healedAt(ops);
    const isChanged = (holders: ReadonlyMap<NodeName, Held>): boolean =>
      [...holders.values()].some(({ time }) => time > (first?.time ?? 0));
    const isBusy = this.#hasBacklog();
    const breaches = [...this.#breaches];
    let lost: number | undefined;
    const examined = { known: 0, deleted: 0 };
    for (const [id, holders] of isDue ? this.#holders : []) {
      const isKnown = last?.chunks.includes(id) === true;
      // Skip chunks that changed recently, because their repair may still be in progress.
      if (isKnown !== first?.chunks.includes(id) || isChanged(holders)) continue;
      // The file may have been deleted after the last round.
      if (isKnown && (this.#droppedAt.get(id) ?? 0) > last.time) continue;
      examined[isKnown ? "known" : "deleted"]++;
      const sound = currentOf(holders).filter(({ isSound }) => isSound).length;
      if (isKnown && sound === 0 && this.#wasDestroyed(id)) {
        lost ??= id;
        continue;
      }
      if (isKnown ? isBusy || sound >= replicaCount : holders.size === 0) continue;
      breaches.push({
        time: last?.time ?? 0,
        nodes: [...holders.keys()],
        story: () => storyOfChunk(id, holders),
        promise: isKnown ? "replicas-restored" : "garbage-collected",
        observed: isKnown
          ? `chunk ${id} still had only ${sound} of ${replicaCount} intact replicas`
          : `chunk ${id} of a deleted file was still stored`,
      });
    }
    if (breaches.length === 0 && lost !== undefined) {
      const summary = `bit flips corrupted every replica of chunk ${lost}, so no repair was possible; flip bits on fewer nodes, or less often`;
      return { verdict: "unknown", summary, anomalies: [] };
    }
    const kept = `${this.#primaries.size} chunks each had one primary at a time; bit flips: ${this.#flips}`;
    const busy = "re-replication was not checked (it was still in progress)";
    const early =
      "re-replication and garbage collection were not checked (the master did not reach all nodes for 4 s after the last fault)";
    const shown = {
      "replicas-restored": isDue ? (isBusy ? busy : examined.known) : early,
      "garbage-collected": isDue ? examined.deleted : early,
    };
    return withParts({ ...resultOfWatch(invariantTexts, breaches, kept), shown }, parts);
  }
}

/** The replicas that have the chunk's newest version. */
function currentOf(holders: ReadonlyMap<NodeName, Held>): Held[] {
  const held = [...holders.values()];
  const newest = Math.max(...held.map(({ version }) => version));
  return held.filter(({ version }) => version === newest);
}

function storyOfChunk(id: number, holders: ReadonlyMap<NodeName, Held>) {
  const events = [...holders].map(
    ([who, { time, version, isSound }]): StoryEvent =>
      isSound
        ? { who, time, text: `has version ${version}` }
        : { who, time, text: `has version ${version}, corrupt`, mark: "wrong" },
  );
  return storyOf(`Replicas of chunk ${id}`, events);
}
