import t from "tap";
import type { Caller } from "../../../workloads/src/clients/generators/model-generator.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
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

t.test("the rivals of a collision write to the same object", async (t) => {
  const writes = { "g-counter": "add", "lin-kv": "cas", "txn-list-append": "txn", kafka: "send" };
  for (const [name, f] of Object.entries(writes)) {
    const operations = [
      { f, weight: 1 },
      { f: "write", weight: 1 },
    ];
    const workload = { keys: { count: 50, choose: "uniform" }, operations } as unknown as Workload;
    const generator = createGenerator(name as WorkloadName, workload, createRng(1), () => 0);
    const caller = { process: 0, thread: 0 };
    const targets = Array.from({ length: 20 }, () =>
      generator.next(caller, operations.slice(0, 1)),
    ).flatMap((write) => generator.objectsOf(write).map((object) => ({ object, write })));
    const hits = targets.filter((target) => {
      const rival = generator.writeTo(target, caller, operations);
      return rival && generator.objectsOf(rival).includes(target.object);
    });
    t.ok(targets.length > 5 && hits.length === targets.length, name);
  }
});
