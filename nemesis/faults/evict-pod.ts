import type { Fault } from "../fault.ts";
import { podFault } from "./shared/pod-fault.ts";

/**
 * Evicts the pods of its targets, as the drain of a machine does.
 *
 * Unlike a deletion, an eviction respects disruption budgets.
 */
export const fault: Fault = podFault("evict", {
  name: "evict-pod",
  summary: "Evict Kubernetes pods, unless a disruption budget refuses it",
  examples: ["{ fault: evict-pod, nodes: random, every: 30s, for: 1s }"],
  color: "magenta",
});
