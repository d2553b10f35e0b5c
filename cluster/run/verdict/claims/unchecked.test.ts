import type { Op } from "porcupine-ts";
import t from "tap";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { loadOf } from "../../run-request.ts";
import { settleRun } from "../../testing/settle-run.ts";
import { uncheckedResults } from "./unchecked.ts";

function workloadOf(functions: string[], checkers: string[], model?: string): Workload {
  const operations = functions.map((f) => ({ f, weight: 1 }));
  const check = checkers.map((checker) => ({ checker, options: {} }));
  return { operations, check, ...(model && { model }) } as Partial<Workload> as Workload;
}

const line = (f: string, rest: Partial<Op>): Op => ({
  index: 0,
  time: 0,
  process: 0,
  type: "ok",
  f,
  ...rest,
});

t.test("the verdict states what no check examined", async (t) => {
  const unchecked = (...workload: Parameters<typeof workloadOf>) =>
    [uncheckedResults({ workload: workloadOf(...workload) }) ?? []].flat();
  t.same(unchecked(["read"], ["stats", "service"], "register"), ["no check examined consistency"]);
  t.same(unchecked(["read"], ["staleness"], "register"), []);
  t.same(unchecked(["read", "trim"], ["staleness"], "register"), [
    "no check examined the results of trim",
  ]);
  t.same(unchecked(["generate", "trim"], ["unique-ids"]), [
    "no check examined the results of trim",
  ]);
  t.same(unchecked(["trim"], ["/own.mjs"]), []);
});

t.test("custom operations without a check, or without a response, prove nothing", async (t) => {
  const ops = [
    line("a", {}),
    line("b", { type: "fail", error: "sold-out", rejected: true }),
    line("c", { type: "fail", error: "404" }),
  ].flatMap((end) => [{ ...end, type: "invoke" as const }, end]);
  const customReasons = (workload: Workload) =>
    settleRun(loadOf(ops, ["n1"]), workload).gaps.filter(({ code }) => code !== "too-few-writes");
  t.same(customReasons(workloadOf(["a", "b"], ["/own.mjs"])), []);
  t.match(customReasons(workloadOf(["a"], ["stats", "recovery"])), [{ code: "no-check" }]);
  t.match(customReasons(workloadOf(["c", "d"], ["/own.mjs"])), [
    { text: 'no c operation was served. The last error was "404"' },
    { text: "no d operation was served. It was never sent" },
  ]);
});
