import type { Counters } from "../../../interfaces/counters.ts";
import type {
  DamagedFile,
  DiskShape,
  DiskState,
  FileDamage,
  PowerLoss,
} from "../../../interfaces/disks.ts";

// Each node's disk for disk faults has two containers, each with an agent that takes these calls. The canary is a file that is
// updated without fsync, so it shows how much a power loss discarded.

/** Identifies one node's disk: it is on `/dev/loopNUMBER`, and the name of its image file contains the UUID. */
export type DiskId = { readonly number: number; readonly uuid: string };

export type Tearing = "prefix" | "torn";

type NoArgs = Readonly<Record<string, never>>;

/** The calls of the agent that owns a disk's loop device. All but the first two need the FUSE layer. */
export type DeviceCalls = {
  /** Creates the device with an empty file system. */
  create(args: DiskId & { readonly bytes: number; readonly hasFuse: boolean }): Promise<void>;
  /** Resolves when the file system is no longer mounted anywhere. */
  untilUnmounted(args: NoArgs): Promise<void>;
  shape(args: { readonly shape: DiskShape | null; readonly seed: number }): Promise<void>;
  count(args: NoArgs): Promise<Partial<Counters>>;
  /** Loses a part of the following writes, and cuts the power at the next flush. */
  tear(args: { readonly tearing: Tearing; readonly seed: number }): Promise<void>;
  /** Restores the power after `tear`. */
  powerOn(args: NoArgs): Promise<NonNullable<PowerLoss["sectors"]>>;
};

/** The calls of the agent that keeps a disk mounted. */
export type MountCalls = {
  /** Verifies the mount. Returns the time in the canary file, or null on a new disk. */
  open(args: DiskId & { readonly owner: number | null }): Promise<{
    readonly canaryMs: number | null;
    /** How long the kernel keeps unsynced data in memory. */
    readonly writebackMs: number;
  }>;
  /** Writes back all unsynced data, and ignores errors. */
  sync(args: NoArgs): Promise<{ readonly hasFiles: boolean }>;
  /** Discards all unsynced data. No other process may be using the disk. Returns the time of the last canary write. */
  shutDown(args: NoArgs): Promise<{ readonly canaryMs: number }>;
  /** Exits, so that the engine unmounts the disk. */
  exit(args: NoArgs): Promise<void>;
  setFull(args: { readonly isFull: boolean }): Promise<void>;
  setFrozen(args: { readonly isFrozen: boolean }): Promise<void>;
  /** Drops the data files from the page cache, so that reads reach the device. */
  evict(args: NoArgs): Promise<void>;
  probe(args: { readonly withinMs: number }): Promise<DiskState["write"]>;
  damage(args: FileDamage): Promise<readonly DamagedFile[]>;
  /** Returns whether the data directory is empty afterwards. */
  wipe(args: NoArgs): Promise<boolean>;
};

/** A call as it goes over the stream. */
export type DiskCommand<Calls> = { readonly kind: keyof Calls & string; readonly args: unknown };

/** Where the device container has its image file. */
export const imagesFolder = "/images";
/** Where the mount container has the disk. The node sees only `data` in it. */
export const diskFolder = "/disk";
