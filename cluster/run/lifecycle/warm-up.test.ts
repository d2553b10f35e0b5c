import t from "tap";
import { oneGroup } from "../../interfaces/topology.ts";
import { type Behavior, runVirtualSystem } from "../testing/virtual-system.ts";

const application = { excluded: [], unkillable: [] };
const nemesis = { faults: [{ fault: "pause", nodes: ["n2"], at: "3s", for: "1s" }] };
const run = (behavior: Behavior) =>
  runVirtualSystem(
    behavior,
    { topology: (nodes) => ({ ...oneGroup(nodes), application }) },
    { duration: "10s", nemesis },
  );

t.test("the times of a schedule count from the end of the warm-up", async (t) => {
  const { records, schedule, durationMs } = run({});

  t.equal(Math.floor(Number(records[0]?.injectedAt) / 1e9), 4 + 3);
  t.match(schedule, /at: 3(s|0\d\d|\.0)/);
  t.ok(durationMs > 14_000);
});

t.test("a slow application gets a longer warm-up, within a limit", async (t) => {
  const slow = run({ hangs: ({ f }, nowMs) => f === "write" && nowMs < 20_000 });
  const broken = run({ hangs: ({ f }) => f === "write" });

  t.ok(Number(slow.records[0]?.injectedAt) > 27e9);
  t.same(broken.records, []);
  t.ok(broken.durationMs < 35_000);
});
