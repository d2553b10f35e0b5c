import type { Json, Network, NodeName } from "../../../../interfaces/node-env.ts";
import type { NodeProgram } from "../../../../interfaces/program.ts";
import { nodeNames } from "../../../../interfaces/topology.ts";
import { encodeFrame } from "../../../../interfaces/utilities/frame-stream.ts";
import { createRng, type Rng } from "../../../../interfaces/utilities/rng.ts";
import { recoverWal } from "../../../built-in/raft/write-ahead-log.ts";
import { ScriptedCluster } from "../../scripted-cluster.ts";
import { type BackgroundFaults, calm } from "../../world/background-faults.ts";

export type LabOptions = {
  readonly nodeCount: number;
  readonly seed: number;
  readonly isUnreliable?: boolean;
  /** If omitted, there are no snapshots. */
  readonly snapshotEntriesMax?: number;
  readonly program: NodeProgram<unknown>;
};

/** More entries than any scenario has. */
const never = 1_000_000_000;

/** A network without loss. Clients are a few milliseconds away. */
const reliable: BackgroundFaults = { ...calm, clients: { delayMinUs: 1000, delayMaxUs: 3000 } };

/** Like labrpc's network: 10% of the messages are lost, and the rest take up to 26 ms. */
const unreliable: BackgroundFaults = {
  ...calm,
  network: { ...calm.network, delayMinUs: 200, delayMaxUs: 26_000, lossPermille: 100 },
  clients: { delayMinUs: 200, delayMaxUs: 26_000 },
};

/**
 * The tester for the 6.5840 labs on a simulated cluster. A scenario is a plain sequence of calls. Virtual time advances only
 * in `run`, `until` and `start`. Raft's invariants are checked at every step.
 */
export class Lab extends ScriptedCluster {
  readonly rng: Rng;
  /** Counts the frames between nodes, their bytes on the wire, and the snapshot chunks among them. */
  readonly sent = { frames: 0, bytes: 0, snapshots: 0 };
  /** Bytes are counted only on request, because encoding a frame takes longer than sending it. */
  countsBytes = false;
  /** Like labrpc's long reordering: two out of three replies are delayed by 0.2 s to 2.2 s. */
  isReordering = false;
  readonly #cut = new Set<NodeName>();

  constructor({ nodeCount, seed, isUnreliable, snapshotEntriesMax = never, program }: LabOptions) {
    super({
      program: {
        rules: program.rules,
        start: (env, config, rules) =>
          program.start({ ...env, network: this.#counting(env.network) }, config, rules),
      },
      rules: program.rules,
      nodes: nodeNames(nodeCount),
      options: { snapshotEntriesMax },
      seed,
      background: isUnreliable === true ? unreliable : reliable,
      codecs: seed % 20 === 0,
    });
    this.rng = createRng(`scenario/${seed}`);
  }

  override run(ms: number): void {
    super.run(ms);
    const [violation] = this.invariants.violations();
    if (violation !== undefined) this.fail(`${violation.invariant}: ${violation.sentence}`);
    const [exit] = this.world.unexpectedExits();
    if (exit !== undefined) this.fail(`${exit.node} exited unexpectedly: ${exit.reason}`);
  }

  /** Advances time until the condition holds, checking every 10 ms. Returns false after `withinMs`. */
  until(condition: () => boolean, withinMs: number): boolean {
    const endNs = this.world.now() + withinMs * 1e6;
    while (!condition()) {
      if (this.world.now() >= endNs) return false;
      this.run(10);
    }
    return true;
  }

  /** Cuts nodes off in both directions, from their peers only. */
  disconnect(...nodes: readonly NodeName[]): void {
    for (const node of nodes) this.#cut.add(node);
    this.split(this.others(...this.#cut));
  }

  connect(...nodes: readonly NodeName[]): void {
    for (const node of nodes) this.#cut.delete(node);
    this.split(this.others(...this.#cut));
  }

  /** Partitions the cluster into two sides, replacing all other cuts. */
  partition(side: readonly NodeName[]): void {
    this.#cut.clear();
    this.split(side, this.others(...side));
  }

  heal(): void {
    this.#cut.clear();
    this.join();
  }

  override start(...nodes: readonly NodeName[]): void {
    super.start(...nodes);
    this.run(10);
  }

  /** Kills all nodes, and starts them again after `downMs`. */
  restartAll(downMs = 0): void {
    this.kill(...this.nodes);
    if (downMs > 0) this.run(downMs);
    this.start(...this.nodes);
  }

  /** Whether the node is running and not cut off. */
  isConnected(node: NodeName): boolean {
    return this.isUp(node) && !this.#cut.has(node);
  }

  /** Returns a node other than these. */
  other(...nodes: readonly NodeName[]): NodeName {
    return this.others(...nodes)[0] as NodeName;
  }

  /** Fails if the Raft state that any node would read at a restart, mainly its log, exceeds `bytesMax`. */
  checkLogs(bytesMax: number): void {
    for (const node of this.nodes) {
      const bytes = JSON.stringify(recoverWal(this.#stored(node, "wal"))).length;
      if (bytes > bytesMax) {
        this.fail(`${node} has a log of ${bytes} bytes, expected at most ${bytesMax}`);
      }
    }
  }

  /** Fails if any node's snapshot exceeds `bytesMax`. With 0, fails if there is any snapshot. */
  checkSnapshots(bytesMax: number): void {
    for (const node of this.nodes) {
      const [snapshot] = this.#stored(node, "snapshot");
      const bytes = snapshot === undefined ? 0 : JSON.stringify(snapshot).length;
      if (bytes > bytesMax) {
        this.fail(`${node} has a snapshot of ${bytes} bytes, expected at most ${bytesMax}`);
      }
    }
  }

  fail(message: string): never {
    throw new Error(`at ${(this.world.now() / 1e9).toFixed(3)} s: ${message}`);
  }

  #stored(node: NodeName, file: string): readonly Json[] {
    const read = this.world.files(node).get(file);
    return read?.kind === "records" ? read.records : [];
  }

  #lateMs(frame: Json): number {
    if (!this.isReordering || !typeOf(frame).endsWith("Reply") || !this.rng.chance(2, 3)) return 0;
    return 200 + this.rng.int(0, this.rng.int(0, 2000));
  }

  #counting(network: Network): Network {
    const { sent } = this;
    return {
      onFrame: (handler) => network.onFrame(handler),
      send: (to, frame) => {
        sent.frames += 1;
        if (typeOf(frame) === "installSnapshot") sent.snapshots += 1;
        if (this.countsBytes) sent.bytes += encodeFrame(frame).length;
        const lateMs = this.#lateMs(frame);
        if (lateMs === 0) network.send(to, frame);
        else this.world.after(lateMs * 1e6, () => network.send(to, frame));
      },
    };
  }
}

function typeOf(frame: Json): string {
  return String((frame as { readonly type?: Json }).type);
}
