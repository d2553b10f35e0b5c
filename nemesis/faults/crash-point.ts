import { crashPoints } from "../../cluster/interfaces/control.ts";
import { inTurn } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault } from "../fault.ts";
import { stopFault } from "./shared/stop-fault.ts";

/**
 * Kills its targets when they next reach a given point, such as between a write and its response or before a snapshot is
 * replaced. Restarts them at the heal. A node that never reaches the point keeps running.
 */
export const fault: Fault = stopFault({
  name: "crash-point",
  summary: "Crash nodes just before or after a disk write or a send, and restart them later",
  examples: [
    "{ fault: crash-point, nodes: leader, point: [before-append, after-append], every: 8s, for: 1s }",
  ],
  armsAt: "point",
  needs: "crash-point",
  words: {
    point: {
      values: crashPoints,
      description:
        "The point in its disk or network I/O at which a node crashes. Default: chosen at random.",
    },
  },
  stop: (control, node, done, { point }) =>
    control.crashAt(node, crashPoints.find((word) => word === point) ?? "before-append", done),
  start: (control, node, done) =>
    inTurn(
      [(next) => control.crashAt(node, null, next), (next) => control.start(node, next)],
      done,
    ),
  counter: "crashes",
  isStopped: (_answers, isCounted) => isCounted,
  evidence: (answers, _hits, { point }, isStopped) =>
    `${isStopped ? "crashed" : "no crash observed"} ${point}; ${answers}`,
});
