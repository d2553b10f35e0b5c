import type { Anomaly, Op } from "porcupine-ts";
import t from "tap";
import type { CheckerResult } from "../../../../reports/result.ts";
import { traceChecker } from "../../../interfaces/trace-check.ts";
import { describeWhichCameFirst } from "./which-came-first.ts";

const get = (index: number, process: number, at: number, type: "invoke" | "ok"): Op => {
  return { index, process, time: at * 1e9, type, f: "get", key: "k4" };
};
// Client 12 gets the same response as client 43, but earlier.
const ops = [
  get(0, 12, 7.1, "invoke"),
  get(1, 43, 6.886, "invoke"),
  get(2, 12, 7.534, "ok"),
  get(3, 43, 7.631, "ok"),
];

function check(checker: string, anomaly: Anomaly): CheckerResult {
  return { checker, verdict: "invalid", summary: "broken", anomalies: [anomaly], tookMs: 1 };
}

t.test(
  "the summary refers to the response that the checks name, without calling it the first",
  async (t) => {
    const clients = check("linearizable", { kind: "unordered", operation: 1, related: [] });
    const output = (time: number) => {
      const inside = check(traceChecker, { kind: "broken-invariant", related: [], time });
      return describeWhichCameFirst(inside, [inside, clients], ops).summary;
    };
    t.equal(
      output(6e8),
      "broken; this happened before the wrong response that the checks found (client 43, 7.631 s)",
    );
    t.equal(
      output(8e9),
      "broken; this happened after the wrong response that the checks found (client 43, 7.631 s)",
    );
    const far = describeWhichCameFirst(
      check(traceChecker, { kind: "broken-invariant", related: [], time: 7.63e9 }),
      [clients],
      ops,
      2e6,
    ).summary;
    t.match(far, / before or after \(the nodes' clock is only accurate to 2\.0 ms\) the/);
    const alone = check(traceChecker, { kind: "broken-invariant", related: [], time: 1 });
    const silent = "broken; no client received a wrong response";
    t.equal(describeWhichCameFirst(alone, [alone], ops).summary, silent);
    const stuck = check("recovery", { kind: "stuck", operation: 1, related: [] });
    t.equal(describeWhichCameFirst(alone, [alone, stuck], ops).summary, silent, "nobody answered");
  },
);
