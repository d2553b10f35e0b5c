import type { Anomaly } from "porcupine-ts";
import t from "tap";
import { faultBands } from "../../nodes/fault-bands.ts";
import type { PairedOperation } from "../../operations/operation.ts";
import type { FaultResult } from "../../result.ts";
import { lookupIn } from "../../testing/lookup.ts";
import { explainAnomaly } from "../explain-anomaly.ts";
import { describeStall } from "./explain-stuck.ts";

const second = 1e9;
const get: PairedOperation = {
  index: 4,
  process: 7,
  f: "get",
  key: "k1",
  node: null,
  input: undefined,
  output: undefined,
  outcome: "info",
  error: "timeout",
  call: 20 * second,
  return: null,
};
const served: PairedOperation = {
  index: 1,
  process: 2,
  f: "get",
  key: "k2",
  node: "n1",
  input: undefined,
  output: "v1",
  outcome: "ok",
  error: null,
  call: 6.8 * second,
  return: 6.815 * second,
};
const anomaly: Anomaly = {
  kind: "stuck",
  since: 19.9 * second,
  operation: 4,
  related: [1],
  expected: "an acknowledged operation within 10000 ms of the return of a majority at 19.90 s",
  observed: "no operation was acknowledged after 6.82 s",
};

t.test("a stall is reported with its start and the time from which service was due", async (t) => {
  const check = { checker: "recovery", summary: "" };
  t.match(explainAnomaly(check, anomaly, lookupIn([served, get])), {
    class: "stuck",
    text: "no operation was acknowledged after 6.82 s, although enough nodes were available from 19.90 s; a later request, client 7's get of k1, was sent at 20.00 s and has an unknown outcome",
    rival: served,
  });
  const healed = { kind: "stuck", since: 19 * second, related: [1] } as const;
  const summary = "no operation was acknowledged after 6.82 s, although n1 had been healed";
  t.match(explainAnomaly({ checker: "liveness", summary }, healed, lookupIn([served])), {
    text: "no operation was acknowledged after 6.82 s, although n1 had been healed",
    rival: served,
  });
});

t.test(
  "the outage that delayed the majority's return is named, not an earlier outage",
  async (t) => {
    const killed = (id: string, node: string, from: number, to: number): FaultResult => ({
      id,
      fault: "kill",
      targets: [node],
      detail: {},
      effect: { down: [node] },
      evidence: "",
      injectedAt: from * second,
      healedAt: to * second,
      effective: true,
      skipped: null,
    });
    const faults = [killed("kill-1", "n1", 6.9, 7.4), killed("kill-2", "n2", 19.5, 19.9)];
    const lookup = lookupIn([served, get]);
    const check = { checker: "recovery", summary: "" };
    const told = (some: readonly FaultResult[]): string =>
      describeStall(explainAnomaly(check, anomaly, lookup), anomaly, {
        lookup,
        traces: {},
        inside: null,
        raftHeld: true,
        bands: faultBands(some, 30 * second),
      }).sentence;

    t.match(told(faults), /; n2 was down from 19\.50 s to 19\.90 s\.$/);
    t.match(told(faults.slice(0, 1)), /; n1 was down from 6\.90 s to 7\.40 s\.$/);
  },
);
