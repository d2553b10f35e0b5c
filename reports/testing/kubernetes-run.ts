import { parseRecords } from "../kubernetes/read-records.ts";
import { tableOf } from "../operations/table-builder.ts";
import { type SyntheticRun, syntheticRun } from "./synthetic-run.ts";

const line = (seconds: number, fields: object): string =>
  `${JSON.stringify({ time: seconds * 1e9, ...fields })}\n`;

export const serviceLine = (seconds: number, service: string, ...nodes: string[]): string =>
  line(seconds, { kind: "service", service, nodes });

export const podLine = (seconds: number, uid: string, state: string, pod = "db-2"): string =>
  line(seconds, { kind: "pod", node: "n3", pod, uid, machine: "worker", state });

export const eventLine = (seconds: number, type: string, message: string, node?: string): string =>
  line(seconds, { kind: "event", node, object: "Pod/db-2", type, reason: "Probe", message });

/** A failover in which the old primary keeps its label, and a replaced pod. Markup must stay text. */
export const failoverLines: string = [
  podLine(-3, "a", "ready"),
  serviceLine(-2, "<i>primary", "n2"),
  serviceLine(-2, "replicas", "n1", "n3"),
  serviceLine(10, "<i>primary", "n1", "n2"),
  serviceLine(10, "replicas", "n3"),
  serviceLine(12.5, "<i>primary", "n1"),
  serviceLine(13, "replicas", "n2", "n3"),
  podLine(17, "a", "terminating"),
  eventLine(17, "Normal", "Stopping container", "n3"),
  podLine(18, "a", "deleted"),
  podLine(18.1, "b", "pending"),
  eventLine(18.1, "Normal", "Created a pod"),
  eventLine(19, "Warning", "<img src=x></script>", "n3"),
  podLine(20, "b", "ready"),
].join("");

/** An invalid run whose clients use a Service. */
export function kubernetesRun(): SyntheticRun {
  const run = syntheticRun({ verdict: "invalid", operations: 300 });
  const ops = run.ops.map((op) => (op.node === undefined ? op : { ...op, node: "primary" }));
  return { ...run, ops, table: tableOf(ops), kubernetes: parseRecords(failoverLines) };
}
