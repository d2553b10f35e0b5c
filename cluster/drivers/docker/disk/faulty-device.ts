import type { Counter } from "../../../interfaces/counters.ts";
import type { DiskShape, PowerLoss } from "../../../interfaces/disks.ts";
import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import type { Tearing } from "./disk-protocol.ts";

const sectorBytes = 512;

/** The storage below a `FaultyDevice`. */
export type Medium = {
  read(offset: number, length: number): Buffer;
  write(offset: number, data: Buffer): void;
  /** Whether this offset belongs to the file system's superblock or journal. */
  isReserved(offset: number): boolean;
};

type Cut = { readonly keeps: () => boolean; isOff: boolean; lost: number; kept: number };

/**
 * Decides the outcome of each request to a block device. Write faults spare the superblock and the journal, so that they reach
 * the store's files. Otherwise most of them would only make the file system read-only.
 */
export class FaultyDevice {
  readonly counters: { -readonly [name in Counter]?: number } = {};
  readonly #medium: Medium;
  #shape: DiskShape | null = null;
  #rng: Rng = createRng(0);
  /** The operations that could have failed since the shape was set. */
  #attempts = 0;
  #cut: Cut | null = null;

  constructor(medium: Medium) {
    this.#medium = medium;
  }

  setShape(shape: DiskShape | null, seed: number): void {
    this.#shape = shape;
    this.#rng = createRng(seed);
    this.#attempts = 0;
  }

  /**
   * Loses a part of the following writes, and cuts the power at the next flush. No flush succeeds after a sector is lost, so
   * every flushed write survives.
   */
  tear(tearing: Tearing, seed: number): void {
    const rng = createRng(seed);
    // The number of sectors to come is unknown, so every order of magnitude up to 2 MiB is equally likely.
    let left = rng.int(0, 2 ** rng.int(0, 12));
    const keeps = tearing === "torn" ? () => rng.int(0, 1) === 1 : () => left-- > 0;
    this.#cut = { keeps, isOff: false, lost: 0, kept: 0 };
  }

  powerOn(): NonNullable<PowerLoss["sectors"]> {
    const { lost = 0, kept = 0 } = this.#cut ?? {};
    this.#cut = null;
    return { lost, kept };
  }

  /** Null for an I/O error. */
  read(offset: number, length: number): Buffer | null {
    if (this.#cut?.isOff === true) return null;
    const isFailed = this.#fails("readErrorPermille", "recordsReadShaped", "readErrors");
    return isFailed ? null : this.#medium.read(offset, length);
  }

  /** False for an I/O error. */
  write(offset: number, data: Buffer): boolean {
    const cut = this.#cut;
    if (cut?.isOff === true) return false;
    if (this.#medium.isReserved(offset)) this.#medium.write(offset, data);
    else if (cut !== null) this.#writePart(cut, offset, data);
    else if (this.#fails("writeErrorPermille", "writesShaped", "writeErrors")) return false;
    else this.#medium.write(offset, data);
    return true;
  }

  /** How long the flush takes, or null for an I/O error. */
  flush(): number | null {
    if (this.#cut !== null) {
      this.#cut.isOff = true;
      return null;
    }
    if (this.#fails("flushErrorPermille", "flushesShaped", "flushErrors")) return null;
    const slowMs = this.#shape?.slowMs ?? 0;
    if (slowMs > 0) this.#count("writesSlowed");
    return slowMs;
  }

  #writePart(cut: Cut, offset: number, data: Buffer): void {
    for (let at = 0; at < data.length; at += sectorBytes) {
      const isKept = cut.keeps();
      if (isKept) this.#medium.write(offset + at, data.subarray(at, at + sectorBytes));
      cut[isKept ? "kept" : "lost"] += 1;
    }
  }

  #fails(
    chance: `${"read" | "write" | "flush"}ErrorPermille`,
    met: Counter,
    hit: Counter,
  ): boolean {
    const shape = this.#shape;
    if (shape === null || shape[chance] === 0) return false;
    this.#count(met);
    this.#attempts += 1;
    const isHit =
      shape.errorAt > 0 ? this.#attempts === shape.errorAt : this.#rng.int(0, 999) < shape[chance];
    if (isHit) this.#count(hit);
    return isHit;
  }

  #count(name: Counter): void {
    this.counters[name] = (this.counters[name] ?? 0) + 1;
  }
}
