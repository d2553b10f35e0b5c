// Types for the faults `dns`, which fails a node's DNS lookups, and `new-address`, which changes its IP address.
import type { NodeName } from "./node-env.ts";

export const lookupFailures = ["nxdomain", "timeout"] as const;
export type LookupFailure = (typeof lookupFailures)[number];

/** How long a correct program may keep the result of a lookup. It is the JVM's default. */
export const lookupCacheMs = 30_000;

export type LookupState = {
  /** What a lookup in the node's network returned: `resolved`, a `LookupFailure` or an error code. */
  readonly result: string;
  /** Whether a failure was set when that lookup ended. */
  readonly isSet: boolean;
  /** How many of the system's own queries have failed since the boot. */
  readonly failed: number;
};

/** The address on the node's interface, and what its name resolves to in another container. */
export type AddressState = { readonly own: string; readonly resolved: string };

export type AddressControl = {
  /** Gives a stopped node another address. Its names, its faults and Whitewater's clients follow it. */
  move(node: NodeName, done: (error: Error | null) => void): void;
  probe(node: NodeName, done: (error: Error | null, state?: AddressState) => void): void;
};
