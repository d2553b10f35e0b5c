import type { Fault } from "../fault.ts";
import { allAre } from "../probes/status-probe.ts";
import { stopFault } from "./shared/stop-fault.ts";

/**
 * Pauses the processes of its targets and resumes them later.
 *
 * A paused node keeps its sockets open while time passes, so peers see silence, not a reset. When it resumes, it acts on a
 * stale term and an expired lease. A deposed leader must not serve reads.
 */
export const fault: Fault = stopFault({
  name: "pause",
  summary: "Freeze the processes of nodes and resume them later",
  examples: ["{ fault: pause, nodes: leader, every: 15s, for: 1s..5s }"],
  color: "teal",
  freezes: true,
  needsNoLoad: true,
  stateProof: "paused",
  byHand: ({ targets, healedAt }) => `freeze ${targets}, as with SIGSTOP. Resume at ${healedAt}.`,
  needs: "pause",
  healVerb: "resume",
  effect: (paused) => ({ paused }),
  stop: (control, node, done) => control.pause(node, done),
  start: (control, node, done) => control.resume(node, done),
  // The node must be silent. If it refuses connections, its process is gone rather than paused.
  isStopped: ({ before, during }) => allAre(before, "answers") && allAre(during, "silent"),
});
