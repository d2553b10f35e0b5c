import t from "tap";
import { measureStarvation } from "./starvation.ts";

t.test("a wait counts only while the machine is busy, so a CPU limit is no stall", async (t) => {
  let [user, idle] = [0, 90_000];
  const stat = () => `cpu  ${user} 0 0 ${idle} 0 0 0 0 0 0\ncpu0 1 2 3`;
  const read = measureStarvation({ sample: () => new Map([["container", 900]]) }, stat);
  const afterIdling = (percent: number): number => {
    [user, idle] = [user + 100 - percent, idle + percent];
    return read(7);
  };

  t.same([100, 0, 75, 5].map(afterIdling), [0, 900, 0, 900]);
});
