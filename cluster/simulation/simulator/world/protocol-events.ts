// Turns the nodes' trace records and messages into named events, for fault triggers and the event coverage report.
import type { Json, Network, NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import type { NodeStatus } from "../../../interfaces/system.ts";

/** Called in the middle of the node's step, so it must not act on the world. */
export type OnProtocolEvent = (node: NodeName, kind: string) => void;

/**
 * Names what the nodes do. A trace record is an event of its `kind`, or of its `role` or `event` if it has one. A leader that
 * takes another role is also `deposed`. A message is `send TYPE`.
 */
export class ProtocolEvents {
  readonly listeners: OnProtocolEvent[] = [];
  /** The latest role that each node has traced. */
  readonly roles: Map<NodeName, NodeStatus> = new Map();
  /** Avoids building a string for every message. */
  readonly #sendKinds = new Map<Json | undefined, string>();

  onTrace(node: NodeName, record: TraceRecord): void {
    const { kind } = record;
    if (kind === "role" || kind === "start") {
      const { role = "follower", term = 0 } = record as NodeStatus;
      const wasLeader = this.roles.get(node)?.role === "leader";
      this.roles.set(node, { role, term });
      if (kind === "role" && wasLeader && role !== "leader") this.#emit(node, "deposed");
      this.#emit(node, kind === "role" ? role : kind);
    } else if (kind !== "status") this.#emit(node, (record["event"] ?? kind) as string);
  }

  /** Returns a port that also reports each message. */
  watched(node: NodeName, network: Network): Network {
    return {
      ...network,
      send: (to, frame) => {
        network.send(to, frame);
        if (this.listeners.length === 0) return;
        // `recordMessages` sends `[id, frame]`, and recording must not change a run.
        const inner = Array.isArray(frame) ? frame[1] : frame;
        const type = (inner as { readonly type?: Json } | null)?.type;
        const kind = this.#sendKinds.get(type);
        if (kind === undefined) this.#sendKinds.set(type, `send ${type}`);
        this.#emit(node, kind ?? `send ${type}`);
      },
    };
  }

  #emit(node: NodeName, kind: string): void {
    for (const listener of this.listeners) listener(node, kind);
  }
}
