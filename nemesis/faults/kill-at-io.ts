import type { Fault } from "../fault.ts";
import { atFileOperation } from "./shared/io-fault.ts";
import { stopFault } from "./shared/stop-fault.ts";

export const fault: Fault = atFileOperation(
  stopFault({
    name: "kill-at-io",
    summary: "Kill nodes just before or after a file operation, and restart them later",
    examples: [
      "{ fault: kill-at-io, nodes: leader, operation: rename snapshot.tmp, moment: after, every: 20s }",
    ],
    color: "gray",
    killsProcess: true,
    needs: "kill",
    healVerb: "restart",
    stop: (control, node, done) => control.kill(node, done),
    counter: "crashes",
  }),
);
