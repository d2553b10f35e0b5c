import t from "tap";
import { operationsOf } from "../../../history/operations-of.ts";
import { model } from "../../../models/counter.ts";
import { createMachine } from "./create-machine.ts";

const adding = (value: number) =>
  operationsOf(
    (["invoke", "ok", "invoke", "ok"] as const).map((type, index) => {
      return { index, time: index, process: 0, type, f: "add", value };
    }),
  );

t.test("a search is not reused for a counter whose sums it would round", async (t) => {
  const machine = createMachine(model, adding(1), {});
  t.ok(machine.turnTo(adding(2)));
  t.notOk(machine.turnTo(adding(Number.MAX_SAFE_INTEGER)));
});
