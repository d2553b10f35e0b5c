import type { Fault } from "../fault.ts";
import { stopFault } from "./shared/stop-fault.ts";

/** What `kill` shares with the faults that also change a node while it is down. */
export const killing: Fault = stopFault({
  name: "kill",
  summary: "Crash nodes with SIGKILL, or stop them with SIGTERM, and restart them later",
  examples: [
    "{ fault: kill, nodes: leader, every: 15s, for: 2s..4s }",
    "{ fault: kill, nodes: random, signal: SIGTERM, every: 12s, for: 2s }",
  ],
  color: "gray",
  killsProcess: true,
  needs: "kill",
  healVerb: "restart",
  words: {
    signal: {
      values: ["SIGKILL", "SIGTERM"],
      description:
        "`SIGKILL` crashes a node. `SIGTERM` gives it up to 10 s to shut down gracefully, and does not work on an existing cluster. Default: `SIGKILL`.",
    },
  },
  drawsOnlyWritten: true,
  stop: (control, node, done, { signal }) =>
    signal === "SIGTERM" ? control.terminate(node, done) : control.kill(node, done),
});

/**
 * Kills its targets with SIGKILL and restarts them on the same disk. With `signal: SIGTERM`, they can shut down gracefully
 * first, as in an upgrade.
 *
 * This tests whether a node acknowledges state before it is durable: votes, writes, a torn log tail. A paused node is never a
 * target, because it could not notice the kill until it resumes.
 */
export const fault: Fault = {
  ...killing,
  onlyRestarts: true,
  needsNoLoad: true,
  stateProof: "down",
  byHand: ({ targets, healedAt }, { signal = "SIGKILL" }) =>
    `send ${signal} to ${targets}. Restart at ${healedAt}.`,
};
