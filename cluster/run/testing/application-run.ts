import type { Anomaly, Op } from "porcupine-ts";
import type { FaultRecord } from "../../../nemesis/verdict/fault-records.ts";
import type { ObservedEdge } from "../../interfaces/calls.ts";
import type { Topology } from "../../interfaces/topology.ts";
import { type Load, loadOf } from "../run-request.ts";

/** A fault of one second on `caller callee`, or on a node. */
export type Planned = readonly [
  second: number,
  kind: string,
  on: string,
  more?: Partial<FaultRecord>,
];

type Options = {
  readonly edges?: readonly ObservedEdge[];
  /** No booking is served from this second on. */
  readonly downFrom?: number;
};

const topology: Topology = {
  groups: [],
  roles: { api: ["api-1", "api-2"], worker: ["worker"], db: ["db"], queue: ["queue"], ui: ["ui"] },
  entry: ["api-1", "api-2"],
  application: { excluded: ["ui"], unkillable: ["db"] },
};

/** 30 seconds of an application. The booking `vN` is sent at N tenths of a second, and takes 10 ms. */
export function applicationRun(
  faults: readonly Planned[],
  { edges = [], downFrom = 30 }: Options = {},
): { topology: Topology; load: Load; failed(numbers: readonly number[]): Anomaly } {
  const lines: Omit<Op, "index">[] = [];
  const note = (f: string, second: number, value: object) =>
    lines.push({ process: "nemesis", type: "info", f, time: second * 1e9, value });
  for (let n = 1; n < 300; n++) {
    const call = { process: n, f: "book", value: { ref: `v${n}` }, custom: "write" } as const;
    lines.push({ ...call, type: "invoke", time: n * 1e8 });
    lines.push({ ...call, type: n < downFrom * 10 ? "ok" : "info", time: n * 1e8 + 1e7 });
  }
  for (const [position, [second, fault, on, more]] of faults.entries()) {
    const [id, [caller, callee]] = [`${fault}-${position + 1}`, on.split(" ")];
    const detail = callee ? { caller, callee } : {};
    note("inject", second, { id, fault, targets: [caller], detail, effect: { down: [caller] } });
    note("healed", second + 1, { id });
    note("judge", second + 1, { id, effective: true, ...more });
  }
  note("calls", 30, { edges });
  const ops = lines.sort((a, b) => a.time - b.time).map((line, index) => ({ ...line, index }));
  const failed = (numbers: readonly number[]): Anomaly => ({
    kind: "custom",
    related: numbers.map((n) => ops.findIndex(({ process }) => process === n)),
  });
  return { topology, load: loadOf(ops, Object.values(topology.roles ?? {}).flat()), failed };
}
