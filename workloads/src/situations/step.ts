import assert from "node:assert/strict";
import type { EpisodeLoad } from "../../../nemesis/plan/nemesis-spec.ts";
import type { Subset } from "../../../nemesis/targets/subsets.ts";

/** A list is a random choice, and a list within it selects all of its members. */
export type Nodes = string | Subset | readonly Nodes[];

// The parameters of the faults. The workload's schema checks their values, and which fault takes which.
type NodeKey = "signal" | "survives" | "point" | "step" | "order" | "offset" | "rate" | "strobe";
type DiskKey = "kind" | "chance" | "slowBy" | "margin";
type LinkKey = "shape" | "direction" | "delayUpTo" | "loss" | "duplicates";
type MessageKey = "requests" | "replies" | "with" | "interval" | "onChange" | "withhold";
type Keys<Key extends string, Value> = { readonly [Own in Key]?: Value };

/** An entry of a schedule or a step of its script, as it is written in YAML. `nemesis-schema.ts` describes the keys. */
export type Step = Keys<NodeKey | DiskKey | LinkKey | MessageKey, string | readonly string[]> &
  Keys<"nodes" | "from" | "to" | "via", Nodes> &
  Keys<"fault" | "heal" | "id" | "situation" | "shuffle" | "as", string> &
  Keys<"at" | "after" | "every" | "for", string> &
  Keys<"optional" | "handover" | "rollback" | "mayFail", boolean> & {
    readonly until?:
      | "failover"
      | "write"
      | "end"
      | "new leader"
      | "ready"
      | { readonly writes: number };
    readonly when?: { readonly event: string | readonly string[]; readonly oncePer: string };
    readonly unless?: "covered" | "unavailable";
    readonly outage?: "allowed";
    readonly background?: "injection" | "heal";
    readonly load?: EpisodeLoad;
    readonly script?: readonly Step[];
  };

export type FaultStep = Step & { readonly fault: string };

/**
 * TypeScript finds a misspelled key in an argument, but not in a literal that a callback returns. No literal can have a
 * private member, so a table that asks for this type accepts only the results of the constructors below.
 */
declare class Constructed {
  private readonly brand: never;
}
export type Entry = FaultStep & Constructed;

/** Some keys of a step. Write conditional keys as `condition && { ... }`. */
export type Part = Step | false | undefined;

/** Merges the parts, one of which names the fault. A later part overrides an earlier one. */
export function inject(...parts: readonly Part[]): Entry {
  const step = Object.assign({}, ...parts);
  assert(step.fault !== undefined, "an injection names its fault");
  // An object that two entries share would become an alias in the `workload.yaml` from which users copy them.
  return structuredClone(step);
}

export function kill(...parts: readonly Part[]): Entry {
  return inject({ fault: "kill" }, ...parts);
}

/** Cuts `nodes` off from the nodes in `from`, or from all others. */
export function isolate(...parts: readonly Part[]): Entry {
  return inject({ fault: "partition", shape: "isolate" }, ...parts);
}

/** The system need not serve requests or elect a leader until this fault is healed. */
export const noService: Step = { outage: "allowed" };
export const gracefully: Step = { signal: "SIGTERM" };
