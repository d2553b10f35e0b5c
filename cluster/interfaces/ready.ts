import type { NodePlace } from "./container.ts";
import type { Address, NodeName } from "./node-env.ts";

/** The result of one readiness check. */
export type Readiness =
  | { readonly isReady: true }
  /** `reason` is a clause such as "the command exited with code 1". */
  | { readonly isReady: false; readonly reason: string };

/** The `ready` probe of a system file. */
export type ReadyProbe = {
  /** The source location, such as `system.yaml:12:1`. */
  readonly place: string;
  /** The timeout of one check. */
  readonly withinMs: number;
} & (
  | { readonly kind: "command"; readonly script: (place: NodePlace) => string }
  | { readonly kind: "log"; readonly pattern: RegExp }
  | {
      readonly kind: "http";
      /** Null means the client port. */
      readonly port: number | null;
      /** Sends the request to the node's entry in `addresses`. */
      readonly check: (
        node: NodeName,
        addresses: Readonly<Record<NodeName, Address>>,
        signal: AbortSignal,
      ) => Promise<Readiness>;
    }
);

export type CommandProbe = Extract<ReadyProbe, { readonly kind: "command" }>;

/** One probe for all nodes, or for each node that of its role. */
export type ReadyProbes =
  | ReadyProbe
  | {
      readonly kind: "by-node";
      readonly place: string;
      readonly probes: Readonly<Record<NodeName, ReadyProbe | null>>;
    };

export function probeOf(ready: ReadyProbes | undefined, node: NodeName): ReadyProbe | null {
  return (ready?.kind === "by-node" ? ready.probes[node] : ready) ?? null;
}
