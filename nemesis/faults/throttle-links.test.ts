import { Ajv } from "ajv";
import t from "tap";
import type { Control } from "../../cluster/interfaces/control.ts";
import { plainLink } from "../../cluster/interfaces/link-shape.ts";
import { oneGroup } from "../../cluster/interfaces/topology.ts";
import { firstDifference, run } from "../../cluster/simulation/simulator/sweep/testing/replay.ts";
import { createEchoWorld } from "../../cluster/simulation/simulator/testing/echo-world.ts";
import { createSharedControl } from "../actor/shared-control.ts";
import { beginRun, entry, faults } from "../testing/begin-run.ts";
import { createFakeCluster } from "../testing/fake-cluster.ts";
import { hasQuorums } from "../verdict/quorums.ts";
import { fault as kill } from "./kill.ts";
import { fault } from "./throttle-links.ts";

const link = { from: "n1", to: "n2" };
const instanceOf = (rate: string) => ({
  targets: ["n1"],
  detail: { rate },
  effect: { degraded: [link] },
});

t.test("a rate is in bytes or bits, and any other unit is rejected", async (t) => {
  const isAccepted = new Ajv({ strict: false }).compile(fault.parameters["rate"] ?? {});
  const rates = {
    "100kB/s": 1e5,
    "1.5 MB/s": 1.5e6,
    "2KiB/s": 2048,
    "8Mbit/s": 1e6,
    "512kbps": 64_000,
    "1gbit": 1.25e8,
    "1bps": 1,
  };
  const cluster = createFakeCluster(1);
  for (const [rate, bandwidth] of Object.entries(rates)) {
    let set: unknown;
    const shapeLinks: Control["shapeLinks"] = (_, shape) => {
      set = shape?.["nsPerByte"];
    };
    fault.inject(
      { ...cluster, control: { ...cluster.control, shapeLinks } },
      instanceOf(rate),
      () => undefined,
    );
    t.same([isAccepted(rate), set], [true, 1e9 / bandwidth], rate);
  }
  t.same(
    [100, "100", "100kB", "100kb/s", "0.0kB/s", "-1B/s", "5/s", "1B/s..0B/s"].filter((one) =>
      isAccepted(one),
    ),
    [],
  );
});

t.test(
  "a simulated link delivers at its lowest rate on top of its latency, and loses nothing",
  async (t) => {
    const { control, perform, send, runMs, heard } = createEchoWorld();
    const { forInstance } = createSharedControl(control);
    const context = { ...createFakeCluster(1), control: forInstance("throttle") };
    const slow = { ...plainLink, delayMinMs: 500, delayMaxMs: 500, isOrdered: true };
    const kilobytes = Array.from({ length: 50 }, (_, at) => `${at}`.padEnd(1000));
    perform((done) => forInstance("slow").shapeLinks([link], slow, done));
    const milder = { ...context, control: forInstance("milder") };
    perform((done) => fault.inject(milder, instanceOf("1MB/s"), done));
    perform((done) => fault.inject(context, instanceOf("10kB/s"), done));

    for (const text of kilobytes) send(link, text);
    runMs(2500);
    const { length } = heard(link);
    t.ok(length >= 19 && length <= 21, `${length} kB in 2 s`);

    perform((done) => fault.heal(milder, instanceOf("1MB/s"), done));
    perform((done) => fault.heal(context, instanceOf("10kB/s"), done));
    t.same(heard(link), kilobytes);
    runMs(5000);
    t.equal(heard(link).length, kilobytes.length);
  },
);

t.test(
  "the limit counts only if it delayed traffic and the throughput stayed below it",
  async (t) => {
    const seen = (met: number, hit: number) => ({
      counts: { n1: { met, hit, meeting: 0 } },
      limitedNs: 2e9,
    });
    const outcomes = [seen(2000, 5), seen(2100, 5), seen(10, 0)].map(
      (during) =>
        fault.judge(instanceOf("1kB/s"), { before: seen(0, 0), during, after: during }).effective,
    );
    t.same(outcomes, [true, false, null]);
  },
);

t.test("no service is owed under a limit", async (t) => {
  t.notOk(hasQuorums(oneGroup(["n1", "n2", "n3"]), [instanceOf("1B/s").effect]));
});

t.test("it is verified next to other link faults, and replays exactly", async (t) => {
  const schedule = `overlap: true
faults:
  - { fault: slow-links, nodes: all, at: 500ms, for: 2s }
  - { fault: lossy-links, nodes: all, at: 500ms, for: 2s }
  - { fault: throttle-links, nodes: all, rate: 1kB/s..2kB/s, at: 1s, for: 1s }`;
  const setup = { seed: 1, duration: "3s", rate: 30 };
  const first = run({ ...setup, schedule });

  t.same(
    first.load.records.map(({ effective, healed }) => effective && healed),
    [true, true, true],
  );
  t.equal(firstDifference(first, run({ ...setup, schedule: first.load.schedule })), null);
});

const limitedTo = (rate: string) => ({
  seed: 1,
  duration: "2s",
  rate: 30,
  schedule: `faults: [{ fault: throttle-links, nodes: all, rate: ${rate}, at: 500ms, for: 1s }]`,
});

t.test("recording the messages does not change their size", async (t) => {
  const setup = limitedTo("5kB/s");
  t.equal(firstDifference(run(setup), run({ ...setup, recordsMessages: true })), null);
});

t.test("a limit far above the traffic has no effect", async (t) => {
  t.equal(run(limitedTo("100kB/s")).load.records[0]?.effective, null);
});

t.test("the time limit of a restart does not run under a limit", async (t) => {
  const slowKill: typeof kill = {
    ...kill,
    isClean: () => true,
    judge: (...seen) => ({ ...kill.judge(...seen), healed: begun.cluster.clock.now() > 100e9 }),
  };
  const entries = [
    { ...entry("throttle-links", { nodes: "all" }, [1e6, 90_000]), atMs: 1000 },
    { ...entry("kill", { nodes: "n2" }, [1e6, 1000]), atMs: 3000 },
  ];
  const known = new Map([...faults, ["kill", slowKill]]);
  const begun = beginRun({ faults: entries }, { known, durationMs: 120_000 });
  t.match(begun.finish()[1], { fault: "kill", healed: true });
});
