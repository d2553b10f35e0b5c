import t from "tap";
import type { Caller } from "../../workloads/clients/generators/model-generator.ts";
import type { Workload } from "../../workloads/workload.ts";
import { createRng } from "../interfaces/rng.ts";
import { createGenerator } from "./generator.ts";
import type { WorkloadName } from "./workloads.ts";

function generate(name: WorkloadName, f: string, length: number) {
  const keys = { count: 1, choose: "uniform", rotateAfterOps: 2 };
  const workload = { keys, operations: [{ f, weight: 1 }] } as unknown as Workload;
  const generator = createGenerator(name, workload, createRng(1), () => 0);
  return Array.from({ length }, () => generator.next({ process: 0 } as Caller));
}

t.test("the messages of each key count from 1", async (t) => {
  const sends = generate("kafka", "send", 4).map(({ key, value }) => `${key}:${value}`);
  t.strictSame(sends, ["0:1", "0:2", "1:1", "1:2"]);
});

t.test("some rotated registers are read before their first write", async (t) => {
  const firsts = generate("lin-kv", "write", 40).filter(
    ({ key }, at, all) => at > 0 && key !== all[at - 1]?.key,
  );
  t.ok(firsts.some(({ f }) => f === "read"));
});
