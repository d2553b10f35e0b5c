import type { Counters } from "../../../interfaces/counters.ts";
import {
  type DamagedFile,
  type DiskShape,
  type DiskState,
  type FileDamage,
  type PowerLoss,
  plainDisk,
  type Unsynced,
} from "../../../interfaces/disks.ts";
import type { Rng } from "../../../interfaces/utilities/rng.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { createTurns } from "../../in-turn.ts";
import type { Engine } from "../engine/engine.ts";
import { accepting } from "../engine/engine-error.ts";
import { failingDisk, type NodeContainer } from "../pod/node-container.ts";
import type { DiskParts, DiskPlan } from "./create-disk.ts";
import { diskLabels } from "./disk-labels.ts";

// `device` is the agent that provides the loop device, and `mount` is the one that keeps it mounted. A shape is how the disk
// misbehaves until the heal. The canary is a file that is updated without fsync, so it shows how much a power loss discarded.

const blockedAfterMs = 300;
/** After I/O errors, the kernel may need a while to fail a write. */
const recoveredWithinMs = scaled(30_000);

export type DiskUser = Pick<NodeContainer, "kill" | "allowExit">;

/** Injects faults into one node's disk. Calls are serialized, and wait while the disk is being mounted again. */
export class NodeDisk {
  readonly #engine: Engine;
  readonly #plan: DiskPlan;
  readonly #parts: DiskParts;
  readonly #node: DiskUser;
  readonly #rng: Rng;
  readonly #inTurn = createTurns();
  readonly #powerLosses: PowerLoss[] = [];
  readonly #damaged: DamagedFile[] = [];
  readonly #counts = { powerLosses: 0, wipes: 0 };
  #shape = plainDisk;
  /** Set before the disk is filled or frozen, and cleared after that was undone, so that a failed attempt is healed too. */
  #mayBeFull = false;
  #mayBeStalled = false;
  /** Why the disk could not be mounted again. */
  #failure: unknown = null;

  constructor(engine: Engine, plan: DiskPlan, parts: DiskParts, node: DiskUser, rng: Rng) {
    this.#engine = engine;
    this.#plan = plan;
    this.#parts = parts;
    this.#node = node;
    this.#rng = rng;
  }

  /** Runs `work` while the disk is mounted. */
  whenMounted<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#inTurn(() => (this.#failure === null ? work() : Promise.reject(this.#failure)));
  }

  /** Runs `work` after a stall has ended. A process that writes to a frozen disk cannot be killed or paused. */
  whenThawed<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#inTurn(() => this.#setStalled(false).then(work));
  }

  /** Returns whether the data directory has any files. */
  sync(): Promise<boolean> {
    return this.whenMounted(async () => (await this.#parts.mount.ask("sync", {})).hasFiles);
  }

  /** Resolves when the unsynced data is gone. The disk is then mounted again while the node is down. */
  losePower(survives: Unsynced): Promise<void> {
    return new Promise((resolve, reject) => {
      this.whenMounted(async () => {
        await this.#stopNode();
        if (survives === "all") this.#counts.powerLosses += 1;
        else {
          const loss = await this.#powerCycle(survives, resolve);
          this.#powerLosses.push(loss);
          if (loss.isUnsyncedLost) this.#counts.powerLosses += 1;
        }
      }).then(resolve, reject);
    });
  }

  setShape(shape: DiskShape | null): Promise<void> {
    return this.whenMounted(async () => {
      const [was, next] = [this.#shape, shape ?? plainDisk];
      const { device, mount } = this.#parts;
      if (!this.#plan.hasFuse && (hasErrors(next) || next.slowMs > 0))
        throw new Error("the cluster was started without support for I/O errors and latency");
      if (!next.isStalled) await this.#setStalled(false);
      if (next.isFull || hasErrors(next)) this.#node.allowExit(failingDisk, true);
      // A store's watchdog may end it in any way during a stall, and has no error to name.
      if (next.isStalled) this.#node.allowExit("disk stall", true);
      if (next.readErrorPermille > 0) await mount.ask("evict", {});
      if (this.#plan.hasFuse) await device.ask("shape", { shape, seed: this.#seed() });
      if (hasErrors(was) && !hasErrors(next)) await this.#recover();
      this.#shape = next;
      await this.#setFull(next.isFull);
      if (next.isStalled) await this.#setStalled(true);
      if (shape === null)
        for (const cause of [failingDisk, "disk stall"]) this.#node.allowExit(cause, false);
    });
  }

  damage(damage: FileDamage): Promise<void> {
    return this.whenMounted(async () => {
      await this.#stopNode();
      const damaged = await this.#parts.mount.ask("damage", damage);
      this.#damaged.push(...damaged);
      if (damaged.length > 0) this.#node.allowExit("damage", true);
    });
  }

  wipe(): Promise<void> {
    return this.whenMounted(async () => {
      await this.#stopNode();
      this.#node.allowExit("damage", true);
      if (await this.#parts.mount.ask("wipe", {})) this.#counts.wipes += 1;
    });
  }

  probe(): Promise<DiskState> {
    return this.whenMounted(async () => ({
      write: await this.#parts.mount.ask("probe", { withinMs: blockedAfterMs }),
      powerLosses: [...this.#powerLosses],
      damaged: [...this.#damaged],
    }));
  }

  counters(): Promise<Partial<Counters>> {
    return this.whenMounted(async () => ({ ...(await this.#deviceCounters()), ...this.#counts }));
  }

  async #deviceCounters(): Promise<Partial<Counters>> {
    return this.#plan.hasFuse ? this.#parts.device.ask("count", {}) : {};
  }

  async #stopNode(): Promise<void> {
    await this.#setStalled(false);
    await this.#node.kill();
  }

  /**
   * The node must be gone. Under a live process, ext4 sometimes reports success for an fsync whose data the shutdown discards,
   * and a correct store would be blamed.
   */
  async #powerCycle(survives: Exclude<Unsynced, "all">, onCut?: () => void): Promise<PowerLoss> {
    const { id, device, mount } = this.#parts;
    const { hasFuse, owner } = this.#plan;
    // A failed write stays in the page cache until now, so its gap appears in the files only after the remount.
    const { writeErrors = 0, flushErrors = 0 } = await this.#deviceCounters();
    if (writeErrors + flushErrors > 0) this.#node.allowExit("damage", true);
    if (survives !== "none") {
      await device.ask("tear", { tearing: survives, seed: this.#seed() });
      await mount.ask("sync", {});
    }
    try {
      const last = await mount.ask("shutDown", {});
      onCut?.();
      await mount.ask("exit", {}).catch(() => undefined); // it may exit before it responds
      await mount.container.wait();
      await device.ask("untilUnmounted", {});
      const sectors = survives === "none" ? null : await device.ask("powerOn", {});
      // The journal is replayed without injected errors.
      if (hasFuse) await device.ask("shape", { shape: null, seed: 0 });
      await mount.start();
      const { canaryMs } = await mount.ask("open", { ...id, owner });
      if (canaryMs === null)
        throw new Error(`the disk of ${this.#plan.node} has lost a synced file`);
      if (hasFuse && onCut !== undefined)
        await device.ask("shape", { shape: this.#shape, seed: this.#seed() });
      const lostMs = Math.round(last.canaryMs - canaryMs);
      return { isUnsyncedLost: lostMs > 0, lostMs, ...(sectors !== null && { sectors }) };
    } catch (error) {
      this.#failure = error;
      throw error;
    }
  }

  /** An error in its own data makes ext4 read-only until it is mounted again, for which the node must stop. */
  async #recover(): Promise<void> {
    const write = await this.#parts.mount.ask("probe", { withinMs: recoveredWithinMs });
    if (write !== "error") return;
    await this.#stopNode();
    await this.#powerCycle("none");
  }

  async #setFull(isFull: boolean): Promise<void> {
    if (this.#mayBeFull === isFull) return;
    this.#mayBeFull = true;
    await this.#parts.mount.ask("setFull", { isFull });
    this.#mayBeFull = isFull;
  }

  /** A marker volume exists for as long as the disk may be frozen, so that the cleanup after a crash thaws it. */
  async #setStalled(isStalled: boolean): Promise<void> {
    if (this.#mayBeStalled === isStalled) return;
    const { id, mount, volume } = this.#parts;
    const { name, image, labels } = this.#plan;
    const marker = `${name}-frozen`;
    if (isStalled) {
      const record = diskLabels({ ...id, image, frozenVolume: volume });
      await this.#engine.createVolume({ Name: marker, Labels: { ...labels, ...record } });
      this.#mayBeStalled = true;
    }
    await mount.ask("setFrozen", { isFrozen: isStalled });
    if (!isStalled) await accepting([404], this.#engine.getVolume(marker).remove());
    this.#mayBeStalled = isStalled;
  }

  #seed(): number {
    return this.#rng.int(0, 2 ** 31 - 1);
  }
}

function hasErrors(shape: DiskShape): boolean {
  return shape.readErrorPermille + shape.writeErrorPermille + shape.flushErrorPermille > 0;
}
