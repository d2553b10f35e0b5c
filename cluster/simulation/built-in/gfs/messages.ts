import type { NodeName } from "../../../interfaces/node-env.ts";

/** In characters. Chunks are small so that a short run crosses many chunk boundaries. */
export const chunkSize = 256;
export const replicaCount = 3;
export const padding = ".";
export const tickMs = 200;
/** Measured on the primary's clock, from the time when it sent its heartbeat. */
export const leaseMs = 1000;

/** The nodes that store a chunk, with the primary first. Version 0 means that the chunk is not placed yet. */
export type Placement = {
  readonly id: number;
  readonly version: number;
  readonly replicas: readonly NodeName[];
};

/** The version of each intact replica on a chunkserver, by chunk ID. */
export type Report = Readonly<Record<number, number>>;

export type ToMaster =
  | {
      readonly type: "heartbeat";
      readonly sentMs: number;
      readonly sound: Report;
      readonly corrupt: Report;
    }
  | { readonly type: "copied"; readonly id: number; readonly version: number };

export type ToChunkserver =
  /** The response to a heartbeat: the chunks whose primary the chunkserver is, and its garbage replicas. */
  | {
      readonly type: "leases";
      readonly sentMs: number;
      readonly leases: readonly Placement[];
      readonly garbage: readonly (readonly [id: number, version: number])[];
    }
  /** Sent to one replica of version `from`: stop accepting mutations, and copy the data to the next version's replicas. */
  | { readonly type: "seal"; readonly from: number; readonly next: Placement }
  | {
      readonly type: "copy";
      readonly id: number;
      readonly version: number;
      readonly data: string;
      readonly master: NodeName;
    }
  /** Sent by the primary, which numbers the mutations within its version. */
  | ({
      readonly type: "mutate";
      readonly id: number;
      readonly version: number;
      readonly serial: number;
    } & Mutation)
  | {
      readonly type: "mutated";
      readonly id: number;
      readonly version: number;
      readonly serial: number;
    };

/** `offset` is relative to the start of the chunk. */
export type Mutation = {
  readonly isAppend: boolean;
  readonly offset: number;
  readonly text: string;
};

/** The body of `POST /chunk`. `read-tail` is for the primary, `read` for any replica. */
export type ChunkCall = {
  readonly f: "append" | "write" | "read" | "read-tail";
  readonly id: number;
  readonly version: number;
  readonly offset?: number;
  readonly text?: string;
};

/** The body of `POST /master`. `locate` extends a file to at least `count` chunks, and returns their locations. */
export type MasterCall = {
  readonly f: "create" | "delete" | "stat" | "locate";
  readonly key: string;
  readonly count: number;
};

export type Send = (to: NodeName, frame: ToMaster | ToChunkserver) => void;

/** The steps at which the `crash` fault can kill the master, a primary or a secondary. */
export const steps = [
  "after-log",
  "after-new-version",
  "before-forward",
  "before-answer",
  "before-write",
  "before-acknowledge",
] as const;
