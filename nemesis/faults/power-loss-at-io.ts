import type { Fault } from "../fault.ts";
import { fault as powerLoss } from "./power-loss.ts";
import { atFileOperation } from "./shared/io-fault.ts";

export const fault: Fault = atFileOperation({
  ...powerLoss,
  name: "power-loss-at-io",
  summary: "Cut the power of nodes just before or after a file operation, and restart them later",
  examples: ["{ fault: power-loss-at-io, nodes: leader, operation: fsync wal/*.log, every: 20s }"],
});
