import type { NodeName } from "../../../interfaces/node-env.ts";
import { LogLab } from "../raft/log-lab.ts";
import { type Scenario, scenario } from "../scenario.ts";
import { logBytesMax } from "./kv-raft.ts";
import { shutdowns } from "./shutdowns.ts";

/** Lab 4A: a counter on a replicated log. Its value is the number of applied increments. */
export const replicatedService: readonly Scenario[] = [
  {
    name: "4A Basic",
    run: (seed) => {
      increment(openCounter(seed), 10);
    },
  },
  scenario("4A Concurrent", openCounter, (lab) => {
    const leader = lab.checkOneLeader();
    const calls = Array.from({ length: 50 }, () => lab.submit(leader, lab.fresh("inc")));
    const isDone = (): boolean => calls.every(({ outcome }) => outcome === "applied");
    if (!lab.until(isDone, 10_000)) lab.fail("not all of 50 concurrent increments were applied");
    expectAll(lab, 50);
  }),
  scenario("4A LeaderFailure", openCounter, (lab) => {
    lab.execute(lab.fresh("inc"));
    const leader = lab.checkOneLeader();
    lab.disconnect(leader);
    lab.execute(lab.fresh("inc"));
    expect(
      lab,
      lab.nodes.filter((node) => node !== leader),
      2,
    );
    lab.connect(leader);
    expectAll(lab, 2);
  }),
  scenario("4A LeaderPartition", openCounter, (lab) => {
    lab.execute(lab.fresh("inc"));
    const leader = lab.checkOneLeader();
    lab.partition([leader]);
    const lost = Array.from({ length: 100 }, () => lab.submit(leader, lab.fresh("dec")));
    const others = lab.nodes.filter((node) => node !== leader);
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
  scenario("4A RestartReplay", openCounter, (lab) => {
    increment(lab, 100);
    restartAll(lab);
    increment(lab, 1, 100);
  }),
  ...shutdowns,
  {
    name: "4C Snapshot (rsm)",
    run: (seed) => {
      const snapshotEntriesMax = 20;
      const lab = new LogLab({ nodeCount: 3, seed, snapshotEntriesMax });
      increment(lab, 100);
      lab.checkLogs(logBytesMax);
      restartAll(lab);
      increment(lab, 1, 100);
    },
  },
];

function openCounter(seed: number): LogLab {
  return new LogLab({ nodeCount: 3, seed });
}

/** Increments sequentially. Each call must return the next value, and every node must reach that value. */
function increment(lab: LogLab, times: number, before = 0): void {
  for (let value = before + 1; value <= before + times; value++) {
    const reply = lab.execute(lab.fresh("inc"));
    if (reply !== value) lab.fail(`an increment returned ${reply}, expected ${value}`);
    expectAll(lab, value);
  }
}

function restartAll(lab: LogLab): void {
  lab.kill(...lab.nodes);
  lab.run(1000);
  lab.start(...lab.nodes);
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
