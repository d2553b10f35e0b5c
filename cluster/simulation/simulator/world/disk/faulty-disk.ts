import type { MutableCounters } from "../../../../interfaces/counters.ts";
import type { DiskShape, Unsynced } from "../../../../interfaces/disks.ts";
import type { FileContent, Json } from "../../../../interfaces/node-env.ts";
import type { Rng } from "../../../../interfaces/utilities/rng.ts";
import { below, between, isDrawn } from "../random-draws.ts";
import type { FileImage } from "./file-image.ts";

type SimFile = {
  readonly image: FileImage;
  /** The number of durable records. The records after them are only in the page cache. */
  synced: number;
};

/**
 * The contents of one node's simulated disk. `shape` has the settings of the active `disk` fault, or is null. It does not model
 * time. A torn record is cut short, and a rotten record is complete but corrupted.
 */
export class FaultyDisk {
  shape: DiskShape | null = null;
  readonly #rng: Rng;
  readonly #counters: MutableCounters;
  readonly #createImage: () => FileImage;
  readonly #files = new Map<string, SimFile>();
  /** Caches the most recently used file, which is nearly always the write-ahead log. */
  #latestName = "";
  #latest: SimFile | null = null;
  /** Whether any data was lost, overwritten or corrupted since the disk was empty. */
  #isDamaged = false;
  /** Whether the current incarnation has received an error, or is about to. */
  #hasFailed = false;

  constructor(rng: Rng, counters: MutableCounters, createImage: () => FileImage) {
    this.#rng = rng;
    this.#counters = counters;
    this.#createImage = createImage;
  }

  /** Returns the files by name, with the content that a read would return. */
  files(): ReadonlyMap<string, FileContent> {
    return new Map([...this.#files].map(([name, { image }]) => [name, image.content()]));
  }

  /** Whether the disk gives an incarnation a valid reason to exit. */
  isHarmed(): boolean {
    return this.shape !== null || this.#isDamaged || this.#hasFailed;
  }

  onKill(): void {
    this.#hasFailed = false;
  }

  /** Writes to the page cache. The caller cannot know what a failed write leaves behind, so that is chosen at random. */
  append(name: string, record: Json): Error | null {
    const { image } = this.#fileOf(name);
    const fate = this.#fateOfWrite();
    switch (fate) {
      case "full":
        if (isDrawn(this.#rng, 500)) {
          image.append(record);
          image.tear();
        }
        return new Error("ENOSPC: no space left on device");
      case "error":
        if (isDrawn(this.#rng, 500)) image.append(record);
        return new Error("EIO: i/o error");
      case "lost":
        return null;
      case "misdirected":
        // In an empty file, there is no record to overwrite, so the write is lost.
        if (image.count > 0) image.overwrite(below(this.#rng, image.count), record);
        return null;
      case "good":
        image.append(record);
        return null;
    }
  }

  /** Makes everything that was written to this file durable. */
  sync(name: string): void {
    const file = this.#known(name);
    if (file !== null) file.synced = file.image.count;
  }

  /** Replaces a file completely and durably, or not at all. */
  replace(name: string, records: readonly Json[]): Error | null {
    switch (this.#fateOfWrite()) {
      case "full":
        return new Error("ENOSPC: no space left on device");
      case "error":
        return new Error("EIO: i/o error");
      case "lost":
      case "misdirected":
        return null;
      case "good": {
        const file = this.#fileOf(name);
        file.image.replace(records);
        file.synced = file.image.count;
        return null;
      }
    }
  }

  read(name: string): FileContent {
    const { shape } = this;
    if (shape !== null && isDrawn(this.#rng, shape.readErrorPermille)) {
      this.#counters.readErrors += 1;
      this.#hasFailed = true;
      return { kind: "error", error: new Error("EIO: i/o error") };
    }
    const file = this.#files.get(name);
    if (file === undefined) return { kind: "absent" };
    if (shape !== null) this.#rot(file.image, shape.rotPermille);
    // A node relies on what it has read, so the port guarantees that this data is durable.
    file.synced = file.image.count;
    return file.image.content();
  }

  /** Keeps all, none or a prefix of each file's unsynced records. */
  losePower(survives: Unsynced): void {
    this.#counters.powerLosses += 1;
    if (survives === "all") return;
    for (const file of this.#files.values()) {
      const { image, synced } = file;
      const unsynced = image.count - synced;
      if (unsynced <= 0) continue;
      const isTorn = survives === "torn";
      const keptMax = isTorn ? unsynced - 1 : unsynced;
      const kept = survives === "none" ? 0 : between(this.#rng, 0, keptMax);
      image.keep(synced + kept + (isTorn ? 1 : 0));
      if (isTorn) image.tear();
      this.#counters.writesUnsynced += unsynced - kept;
      file.synced = image.count;
    }
  }

  wipe(): void {
    this.#files.clear();
    this.#latest = null;
    this.#isDamaged = false;
    this.#counters.wipes += 1;
  }

  #fileOf(name: string): SimFile {
    let file = this.#known(name);
    if (file === null) {
      file = { image: this.#createImage(), synced: 0 };
      this.#files.set(name, file);
    }
    return file;
  }

  #known(name: string): SimFile | null {
    if (this.#latest !== null && this.#latestName === name) return this.#latest;
    this.#latestName = name;
    this.#latest = this.#files.get(name) ?? null;
    return this.#latest;
  }

  /** Decides what the disk does with the next write, and counts it. */
  #fateOfWrite(): "good" | "full" | "error" | "lost" | "misdirected" {
    const { shape } = this;
    if (shape === null) return "good";
    const counters = this.#counters;
    counters.writesShaped += 1;
    if (shape.isFull) {
      counters.writesRefusedFull += 1;
      this.#hasFailed = true;
      return "full";
    }
    if (isDrawn(this.#rng, shape.writeErrorPermille)) {
      counters.writeErrors += 1;
      this.#hasFailed = true;
      return "error";
    }
    if (isDrawn(this.#rng, shape.lostWritePermille)) {
      counters.writesLost += 1;
      this.#isDamaged = true;
      return "lost";
    }
    if (isDrawn(this.#rng, shape.misdirectedWritePermille)) {
      counters.writesMisdirected += 1;
      this.#isDamaged = true;
      return "misdirected";
    }
    return "good";
  }

  #rot(image: FileImage, permille: number): void {
    this.#counters.recordsReadShaped += image.count;
    if (permille === 0) return;
    for (let at = 0; at < image.count; at++) {
      if (!isDrawn(this.#rng, permille)) continue;
      image.rot(at);
      this.#counters.recordsRotten += 1;
      this.#isDamaged = true;
    }
  }
}
