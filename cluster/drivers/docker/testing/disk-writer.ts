import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Capability, Cluster } from "../../../interfaces/control.ts";
import type { Counters } from "../../../interfaces/counters.ts";
import {
  type DiskShape,
  type DiskState,
  plainDisk,
  type Unsynced,
} from "../../../interfaces/disks.ts";
import { bootEcho, settled } from "./boot-echo.ts";

const syncedFiles = ["append", "overwrite", "dsync", "rename"];

/** One node that runs `disk-writer-program.ts` on its own disk. */
export class DiskWriter {
  readonly cluster: Cluster;

  static async boot(run: string, need: Capability = "power-loss"): Promise<DiskWriter> {
    const programFile = fileURLToPath(new URL("./disk-writer-program.ts", import.meta.url));
    const writer = new DiskWriter(
      await bootEcho({ run, deployment: { kind: "program", programFile }, needs: new Set([need]) }),
    );
    await writer.count("append");
    return writer;
  }

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** The number of records, an error code, or null without a response. */
  request(path: `/${string}`, timeoutMs = 60_000): Promise<number | string | null> {
    return new Promise((resolve) => {
      this.cluster.requester.request("n1", { method: "POST", path }, timeoutMs, (outcome) =>
        resolve(outcome.kind === "response" ? (outcome.body as number | string) : null),
      );
    });
  }

  /** Waits until the node responds. */
  async count(name: string): Promise<number | string> {
    for (let attempts = 0; attempts < 2000; attempts++) {
      const count = await this.request(`/count/${name}`);
      if (count !== null) return count;
      await sleep(25);
    }
    throw new Error("the writer never responded");
  }

  call(action: "kill" | "start" | "wipe"): Promise<void> {
    return settled((done) => this.cluster.control[action]("n1", done));
  }

  setDisk(shape: Partial<DiskShape> | null): Promise<void> {
    return settled((done) =>
      this.cluster.control.setDisk("n1", shape && { ...plainDisk, ...shape }, done),
    );
  }

  probe(): Promise<DiskState> {
    return new Promise((resolve, reject) => {
      this.cluster.control.probeDisk?.("n1", (error, state) =>
        state ? resolve(state) : reject(error),
      );
    });
  }

  counters(): Promise<Counters> {
    return new Promise((resolve) =>
      this.cluster.control.counters("n1", (_, counts) => resolve(counts)),
    );
  }

  /**
   * Cuts the power while all files are being written, and restarts the node. Returns how many acknowledged records are missing
   * from the synced files and from the unsynced one.
   */
  async loseWrites(
    survives: Unsynced,
  ): Promise<{ synced: number; unsynced: number; acknowledged: number }> {
    const names = [...syncedFiles, "unsynced", "unsynced-overwrite"];
    const acknowledged = new Map<string, number>();
    const writing = names.map(async (name) => {
      for (;;) {
        const count = await this.request(`/write/${name}`);
        if (typeof count !== "number") return;
        acknowledged.set(name, count);
        await sleep(10);
      }
    });
    while (acknowledged.size < names.length) await sleep(10);
    await settled((done) => this.cluster.control.losePower("n1", survives, done));
    await Promise.all(writing);
    await this.call("start");
    const missing = async (name: string): Promise<number> =>
      Math.max(0, (acknowledged.get(name) ?? 0) - Number(await this.count(name)));
    const sum = (counts: readonly number[]): number => counts.reduce((all, one) => all + one, 0);
    return {
      synced: sum(await Promise.all(syncedFiles.map(missing))),
      unsynced: await missing("unsynced"),
      acknowledged: sum(syncedFiles.map((name) => acknowledged.get(name) ?? 0)),
    };
  }
}
