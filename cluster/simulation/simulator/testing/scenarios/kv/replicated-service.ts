import type { NodeName } from "../../../../../interfaces/node-env.ts";
import { type LogLab, logScenario } from "../raft/log-lab.ts";
import type { Scenario } from "../scenario.ts";
import { logBytesMax } from "./kv-raft.ts";
import { shutdowns } from "./shutdowns.ts";

const three = { nodeCount: 3 };

/** Lab 4A: a counter on a replicated log. Its value is the number of applied increments. */
export const replicatedService: readonly Scenario[] = [
  logScenario("4A Basic", three, (lab) => increment(lab, 10)),
  logScenario("4A Concurrent", three, (lab) => {
    const leader = lab.checkOneLeader();
    const calls = Array.from({ length: 50 }, () => lab.submit(leader, lab.fresh("inc")));
    const isDone = (): boolean => calls.every(({ outcome }) => outcome === "applied");
    if (!lab.until(isDone, 10_000)) lab.fail("not all of 50 concurrent increments were applied");
    expectAll(lab, 50);
  }),
  logScenario("4A LeaderFailure", three, (lab) => {
    lab.execute(lab.fresh("inc"));
    const leader = lab.checkOneLeader();
    lab.disconnect(leader);
    lab.execute(lab.fresh("inc"));
    expect(lab, lab.others(leader), 2);
    lab.connect(leader);
    expectAll(lab, 2);
  }),
  logScenario("4A LeaderPartition", three, (lab) => {
    lab.execute(lab.fresh("inc"));
    const leader = lab.checkOneLeader();
    lab.partition([leader]);
    const lost = Array.from({ length: 100 }, () => lab.submit(leader, lab.fresh("dec")));
    const others = lab.others(leader);
    const isLed = (): boolean => others.some((node) => lab.raft(node)?.role === "leader");
    if (!lab.until(isLed, 5000)) lab.fail("the majority has no leader");
    const next = others.find((node) => lab.raft(node)?.role === "leader") as NodeName;
    const inc = lab.submit(next, lab.fresh("inc"));
    lab.run(1000);
    if (inc.outcome !== "applied") lab.fail("the majority did not apply a command within 1 s");
    if (lost.some(({ outcome }) => outcome === "applied")) lab.fail("a minority applied a command");
    lab.heal();
    const areRefused = (): boolean => lost.every(({ outcome }) => outcome === "refused");
    if (!lab.until(areRefused, 1000)) lab.fail("a call to the deposed leader is still pending");
    expectAll(lab, 2);
    if (lab.nodes.some((node) => lab.applied(node).some((one) => one.startsWith("dec")))) {
      lab.fail("a command that was sent to the minority was applied");
    }
  }),
  logScenario("4A RestartReplay", three, (lab) => {
    increment(lab, 100);
    lab.restartAll(1000);
    increment(lab, 1, 100);
  }),
  ...shutdowns,
  logScenario("4C Snapshot (rsm)", { ...three, snapshotEntriesMax: 20 }, (lab) => {
    increment(lab, 100);
    lab.checkLogs(logBytesMax);
    lab.restartAll(1000);
    increment(lab, 1, 100);
  }),
];

/** Increments sequentially. Each call must return the next value, and every node must reach that value. */
function increment(lab: LogLab, times: number, before = 0): void {
  for (let value = before + 1; value <= before + times; value++) {
    const reply = lab.execute(lab.fresh("inc"));
    if (reply !== value) lab.fail(`an increment returned ${reply}, expected ${value}`);
    expectAll(lab, value);
  }
}

function counter(lab: LogLab, node: NodeName): number {
  return lab.applied(node).filter((command) => command.startsWith("inc")).length;
}

function expectAll(lab: LogLab, value: number): void {
  expect(lab, lab.nodes, value);
}

function expect(lab: LogLab, nodes: readonly NodeName[], value: number): void {
  const agree = (): boolean => nodes.every((node) => counter(lab, node) === value);
  if (!lab.until(agree, 10_000)) {
    const seen = nodes.map((node) => `${node} ${counter(lab, node)}`);
    lab.fail(`counters are ${seen.join(", ")}, expected ${value}`);
  }
}
