import t from "tap";
import { createRng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { partitionedLog } from "../../models/log-model.ts";
import { createGenerator } from "../generator.ts";

/** Subscribes a client, and returns a function that draws its next operation and completes it. */
function member() {
  const generator = createGenerator(partitionedLog.load, "partitioned-log", createRng(1));
  const draw = (f: string, value: unknown = {}, process = 0) => {
    const caller = { process, thread: process };
    const invocation = generator.next(caller, [{ f, weight: 1 }]);
    generator.observe(caller, invocation, { type: "ok", value });
    return invocation;
  };
  draw("subscribe");
  return draw;
}

t.test("a member stays until it receives a message, and then as long again", async (t) => {
  const draw = member();

  for (const f of ["assign", "subscribe", "crash"]) t.equal(draw(f).f, "poll");
  t.equal(draw("subscribe", {}, 1).f, "assign", "half of the clients remain free");
  draw("poll", { k0: [[0, "v0"]] });
  t.same(
    [1, 2, 3].map(() => draw("crash").f),
    ["poll", "poll", "crash"],
  );
});

t.test("a member that receives nothing leaves eventually", async (t) => {
  const draw = member();

  t.equal(Array.from({ length: 5001 }, () => draw("crash").f).indexOf("crash"), 5000);
});

t.test("a commit never names a gap", async (t) => {
  const draw = member();
  draw("poll", { k0: [[0, "v0"], [1]], k1: [[4]] });

  t.match(JSON.stringify(draw("commit").value), '"offsets":{"k0":0}');
});
