import type { Anomaly, Op } from "porcupine-ts";
import type { SentencePieces } from "../explanation/run-sentence.ts";
import type { FaultResult } from "../result.ts";

export const second: number = 1e9;
export const ops: Op[] = [
  {
    index: 0,
    time: 11.9 * second,
    process: 3,
    type: "invoke",
    f: "put",
    key: "k3",
    value: { value: "v42", version: 5 },
  },
  { index: 1, time: 11.98 * second, process: 3, type: "ok", f: "put", key: "k3", node: "n1" },
  { index: 2, time: 12.4 * second, process: 7, type: "invoke", f: "get", key: "k3" },
  {
    index: 3,
    time: 12.41 * second,
    process: 7,
    type: "ok",
    f: "get",
    key: "k3",
    node: "n2",
    value: { value: "v41", version: 5 },
  },
];

const other = { value: "v99", version: 6 };
/** Like `ops`, but the read returns another value for the version that the put created. A put without a response wrote it. */
export const twoValues: Op[] = [
  ...ops.map((op) => (op.index === 3 ? { ...op, value: other } : op)),
  { ...(ops[0] as Op), index: 4, time: 12.4 * second, process: 9, value: { ...other, version: 5 } },
];

export const isolated: FaultResult = {
  id: "partition-1",
  fault: "partition",
  targets: ["n2"],
  detail: { shape: "isolate" },
  effect: {
    cut: ["n1", "n3"].flatMap((node) => [
      { from: "n2", to: node },
      { from: node, to: "n2" },
    ]),
  },
  injectedAt: 9.2 * second,
  healedAt: 12.3 * second,
  effective: true,
  evidence: "",
  skipped: null,
};

export const pieces: SentencePieces = {
  verdict: "invalid",
  checks: [check({ kind: "stale-read", key: "k3", operation: 2, related: [0] })],
  faults: [isolated],
  vacuous: [],
  operations: { ok: 3900, fail: 300, info: 12 },
  durationMs: 60_000,
  environment: [],
  ops,
};

export function check(anomaly: Anomaly): SentencePieces["checks"][number] {
  const summary = "No order explains op 2.";
  return { checker: "linearizable", verdict: "invalid", summary, anomalies: [anomaly], tookMs: 1 };
}
