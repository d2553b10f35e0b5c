// The API of the built-in ZooKeeper-style service. A zxid identifies a write and its position in the order of all writes.
import type { Json } from "../../../interfaces/node-env.ts";

/** The body of `POST /znodes`. */
export type Call = {
  /** A function of the model, or `open`, which starts a session. */
  readonly f: string;
  readonly key: string;
  readonly value?: Json | undefined;
  readonly ifVersion?: number | undefined;
  /** For `open`, any name that no other client uses. */
  readonly session: string;
  /** The sequence number of the client's call. */
  readonly xid: number;
  /** Increases whenever the client switches servers, which ends its watches. */
  readonly connection: number;
  /** The highest zxid that the session has seen. */
  readonly seen: number;
};

/** A log entry: either a call or an `expire` from the leader of this term. */
export type Command = Pick<Call, "f" | "key" | "value" | "ifVersion" | "session" | "xid"> & {
  readonly term: number;
};

/** The result of a call, apart from its zxid. */
export type Result = { readonly error?: string; readonly [field: string]: Json | undefined };

export type WatchEvent = {
  readonly type: "changed" | "deleted" | "disconnected";
  readonly session: string;
  readonly key?: string;
};

/** Any server serves these calls from its local state. */
export const localReads: readonly string[] = ["get", "watch"];
/** These calls go through the log. A sync does so in order to wait for all earlier writes. */
export const logged: readonly string[] = [
  "sync-get",
  "create",
  "create-ephemeral",
  "create-sequential",
  "set",
  "delete",
];
