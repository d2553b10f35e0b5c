import type { Fault } from "../fault.ts";
import { podFault } from "./shared/pod-fault.ts";

/**
 * Deletes the pods of its targets. Each gets its grace period, and returns with a new address.
 *
 * This tests the shutdown hooks, and whether peers and clients look up an address again.
 */
export const fault: Fault = podFault("delete", {
  name: "delete-pod",
  summary: "Delete Kubernetes pods, so that their controllers replace them",
  examples: ["{ fault: delete-pod, nodes: leader, every: 30s, for: 1s }"],
  color: "brown",
});
