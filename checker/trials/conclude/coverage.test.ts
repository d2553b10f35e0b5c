import t from "tap";
import { checker } from "../../checkers/application/trials.ts";
import type { CheckResult } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";

t.test("if a read was left out, the advice names it", async (t) => {
  const fault = "act@api:db:COMMIT:1:reset-after";
  const reads = { "GET /all": { problem: "the response is too large" }, "GET /up": { body: 1 } };
  for (const [name, kind] of Object.entries({ "retry:act": "retry", "act@calls": "sweep" })) {
    const pairs = [{ name, kind, operations: ["act", "act"] }];
    const lines: [string, object][] = [["exploration", { pairs, ignore: [] }]];
    if (kind === "sweep")
      lines.push(["sweep", { pair: name, faults: [{ name: fault }], leftOut: [] }]);
    for (const [id, role] of [..."batbatba"].entries()) {
      const calls = role === "b" ? [] : [{ slot: 0, index: 0, outcome: "ok" }];
      const hit = role === "t" && kind === "sweep" && { fault, trace: [] };
      const trial = { id, pair: name, isControl: role !== "t", setup: [], calls, ids: {}, ...hit };
      lines.push(["trial", trial], ["snapshot", { trial: id, isSettled: true, reads }]);
    }
    lines.push(["explored", { skipped: {}, doubts: [] }]);
    const ops = lines.map(([f, value], index) => {
      return { index, time: index, process: "nemesis", type: "info", f, value } as Op;
    });
    const { summary } = checker.check(ops, {}, undefined as never) as CheckResult;
    t.match(summary, /lasting effect of act.*GET \/all was left out: the response is too/);
  }
});
