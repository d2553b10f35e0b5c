import t from "tap";
import { eventCoverageOf, isEventCoverage } from "../../../../reports/campaign/event-coverage.ts";
import {
  unreachedEvents,
  unreachedInWords,
} from "../../../../reports/campaign/unreached-events.ts";
import type { FaultResult } from "../../../../reports/result.ts";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { followEvents } from "../follow-events.ts";
import { createPlan } from "../sim-plan.ts";
import type { OnProtocolEvent } from "../world/protocol-events.ts";
import { runSeed } from "./run-seed.ts";

/** A fault on n1 from 1 s to 2 s. */
const faultOf = (fault: string, effective = true): FaultResult => ({
  ...{ id: fault, fault, targets: ["n1"], detail: {}, injectedAt: 1e9, healedAt: 2e9 },
  ...{ effective, healed: true, evidence: "", skipped: null, looks: {} },
});

t.test("an event meets an effective fault on the same node, within the margin", async (t) => {
  const events = [
    [949, "n1", "early"],
    [949, "n1", "around"],
    [950, "n1", "before"],
    [1500, "n2", "elsewhere"],
    [2050, "n1", "after"],
    [2051, "n1", "around"],
  ] as const;
  let nowMs = 0;
  const listeners: OnProtocolEvent[] = [];
  const bursts = followEvents({ now: () => nowMs * 1e6, onEvent: (one) => listeners.push(one) });
  for (const [atMs, node, kind] of events) {
    nowMs = atMs;
    listeners[0]?.(node, kind);
  }
  const reached = ["early", "around", "before", "elsewhere", "after"];
  const faults = [faultOf("kill"), faultOf("transfer"), faultOf("pause", false)];

  const coverage = eventCoverageOf([...reached, "never"], bursts, faults);

  t.same(coverage, { reached, unreached: ["never"], met: { kill: "00101", transfer: "00111" } });
  t.ok(isEventCoverage(coverage));
  t.notOk(isEventCoverage({ ...coverage, met: { kill: null } }));
});

t.test("a kind or a pair is unreached if no run reached it", async (t) => {
  const summed = unreachedEvents([
    { reached: ["a", "b"], unreached: ["c", "d"], met: { kill: "10", clog: "11" } },
    { reached: ["b", "c"], unreached: ["a", "d"], met: { kill: "10", clog: "01", pause: "00" } },
  ]);

  t.same(summed.pairs.unreached, { pause: ["a", "b", "c"], kill: ["c"] });
  t.same(unreachedInWords(summed, 1), [
    "3 of 4 kinds of event and 5 of 9 pairs of event and fault.",
    "Never reached: d.",
    "Events never seen during pause faults: a, b, c.",
    "Other faults with gaps: kill.",
  ]);
});

t.test("a fault that is triggered by an event meets that event", async (t) => {
  const text = `name: coverage
system: raft-kv
nodes: 3
options: { snapshotEntriesMax: 40 }
duration: 6s
rate: 50/s
operations: [{ f: put, value: unique, version: latest }]
nemesis:
  quiet: { first: 100ms, last: 1s }
  faults:
    - { fault: kill, nodes: event-node, when: { event: snapshot }, for: 500ms }
check: [{ checker: linearizable, model: versioned-kv }]
`;
  const registries = await loadRegistries();
  const workload = loadWorkload({ file: "coverage.yaml", text, registries, isSimulated: true });

  const { events } = runSeed(createPlan({ workload, bug: null }, registries), 1);

  t.equal(events.met["kill"]?.[events.reached.indexOf("snapshot")], "1");
  t.ok(events.unreached.includes("send timeoutNow"), "the workload has no transfer");
});
