import t from "tap";
import { measureStarvation } from "./starvation.ts";

t.test("a wait for the CPU limit of the container or its pod is no stall", async (t) => {
  for (const [cgroup, file, field, perMs] of [
    ["/fs/pod/db", "/fs/pod/db/cpu.stat", "throttled_usec", 1e3],
    ["/fs/freezer/pod/db", "/fs/cpu/pod/cpu.stat", "throttled_time", 1e6],
  ] as const) {
    let total = 0;
    const stat = (path: string) => (path === file ? `nr_throttled 3\n${field} ${total}\n` : "");
    const read = measureStarvation(cgroup, { sample: () => new Map([["container", 900]]) }, stat);
    const afterThrottling = (ms: number): number => {
      total += ms * perMs;
      return read(7);
    };

    t.same([0, 850, 1800, 0].map(afterThrottling), [900, 50, 0, 900], cgroup);
  }
});
