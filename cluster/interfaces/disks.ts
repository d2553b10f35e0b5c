/** The faults that a driver applies to a node's disk until the heal. Probabilities are in thousandths, per operation. */
export type DiskShape = {
  /** Added to every fsync. */
  readonly slowMs: number;
  readonly isFull: boolean;
  /** Writes block until the shape is removed, and reads continue. The node cannot be stopped or paused meanwhile. */
  readonly isStalled: boolean;
  readonly readErrorPermille: number;
  readonly writeErrorPermille: number;
  /** The device's cache flush fails, so an fsync returns EIO. */
  readonly flushErrorPermille: number;
  /** With 3, only the third operation whose `...ErrorPermille` is above 0 fails. With 0, chance decides. Not in the simulator. */
  readonly errorAt: number;
  /** The write is acknowledged as durable but never written. */
  readonly lostWritePermille: number;
  /** The write is acknowledged as durable but overwrites another record. */
  readonly misdirectedWritePermille: number;
  /** The probability that a read finds a record corrupted (bit rot). The corruption is permanent. */
  readonly rotPermille: number;
};

/** A disk without faults. */
export const plainDisk: DiskShape = {
  slowMs: 0,
  isFull: false,
  isStalled: false,
  readErrorPermille: 0,
  writeErrorPermille: 0,
  flushErrorPermille: 0,
  errorAt: 0,
  lostWritePermille: 0,
  misdirectedWritePermille: 0,
  rotPermille: 0,
};

/**
 * Which writes survive a power loss if no fsync has confirmed them. `prefix` keeps the oldest, up to a random point.
 * On a real disk, `torn` keeps a random half of their sectors. In the simulator, it keeps a prefix and damages the next record.
 */
export type Unsynced = "all" | "none" | "prefix" | "torn";

/** A change to the files in the data directory of a stopped node. */
export type FileDamage = {
  /**
   * `flip` inverts one bit before the trailing zeros of one matching file, `truncate` cuts off the end of that content, and
   * `delete` removes one matching file. `copy` changes nothing and saves all matching files. `restore` replaces all matching
   * files with that copy.
   */
  readonly action: "flip" | "truncate" | "delete" | "copy" | "restore";
  /** A glob pattern, relative to the data directory. Without a slash, it matches file names at any depth. */
  readonly pattern: string;
  /** Chooses the file and the offset. */
  readonly seed: number;
  /**
   * Keeps `flip` away from the last record, which a correct store may discard as torn. The bit is then in the first half of a
   * file's nonzero blocks, and at least this many bytes of them follow it. If no file has such a place, nothing is flipped.
   */
  readonly marginBytes?: number | undefined;
};

/** A file whose content was different when it was read again after the change. */
export type DamagedFile = {
  readonly action: Exclude<FileDamage["action"], "copy">;
  /** Relative to the data directory. */
  readonly file: string;
  /** The byte that was flipped, or the new length after a truncation. */
  readonly offset?: number;
};

/** The evidence of one power loss, read from the file system after it was mounted again. */
export type PowerLoss = {
  /** Whether a write that was made just before the power loss, without fsync, was gone. */
  readonly isUnsyncedLost: boolean;
  /** How long before the power loss the last surviving unsynced write was made. */
  readonly lostMs: number;
  /** How many unflushed sectors were discarded and kept, with `prefix` or `torn`. */
  readonly sectors?: { readonly lost: number; readonly kept: number };
};

/** What a probe observes on a real disk. The lists count from the boot, oldest first. */
export type DiskState = {
  /** The outcome of a small write without fsync. `blocked`: it did not return within 300 ms. */
  readonly write: "ok" | "full" | "blocked" | "error";
  readonly powerLosses: readonly PowerLoss[];
  readonly damaged: readonly DamagedFile[];
};
