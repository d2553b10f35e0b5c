import type { Op } from "porcupine-ts";
import t from "tap";
import { symptomsOf } from "../../../../reports/campaign/files/digest.ts";
import { nameFinding } from "../../../../reports/campaign/findings/name-finding.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import { Timeline } from "../evidence/timeline.ts";
import { selectChecks } from "./select-checks.ts";
import { checkPreflight, checkResponses } from "./wrong-responses.ts";

function namesOf(results: readonly CheckerResult[]): string[] {
  const checks = results.map((one) => ({ ...one, class: String(one.anomalies[0]?.class) }));
  return nameFinding("s", symptomsOf({ checks }));
}

function checksOf(...ends: readonly Partial<Op>[]) {
  const ops = ends
    .flatMap((end, process) => [
      { process, type: "invoke" },
      { process, type: "info", ...end },
    ])
    .map((op, index) => ({ ...op, f: "read", key: "k", index, time: index }) as Op);
  return checkResponses(new Timeline(ops, [], oneGroup(["n1"])).exchanges);
}

t.test("each kind of impossible response is a finding of its own", async (t) => {
  const texts = ["got 2 replies", "QUEUED, outside MULTI", "got 3 replies"];
  const marked = texts.map((error) => ({ error, node: "n1", malformed: true }) as const);
  const checks = checksOf({ error: "timeout" }, ...marked);

  t.same(checksOf({ error: "timeout" }), []);
  t.match(checks[0], {
    verdict: "invalid",
    summary: /3 responses/,
    anomalies: [{ operation: 2, reason: /its read from n1 as impossible: got 2 replies/ }, {}],
  });
  t.same(namesOf(checks), [
    "s, impossible response, got N replies",
    "s, impossible response, QUEUED outside MULTI",
  ]);
});

t.test("wrong data in the preflight check is a finding with its requests", async (t) => {
  const line = nemesisLine("preflight", { problem: "wrong", requests: ["n1: read k -> ok 1"] });
  const checks = checkPreflight([line as Op]);

  t.match(checks[0]?.anomalies[0]?.story?.rows, [{ cells: [{ text: "n1: read k -> ok 1" }] }]);
  t.same(namesOf(checks), ["s, wrong data without faults"]);
});

t.test("a run that ended before its first request claims no recovery", async (t) => {
  async function isChecked(process: Op["process"]): Promise<boolean> {
    const checkHistory = t.captureFn((_asked: unknown[]) => []);
    const workload = { check: [{ checker: "recovery" }] };
    const run = { workload, liveness: true, load: { ops: [{ process }] }, checkHistory };
    for (const check of selectChecks(run as never)) await check([]);
    return checkHistory.calls[0]?.args[0].length === 1;
  }
  t.same([await isChecked("nemesis"), await isChecked(0)], [false, true]);
});

t.test("a success that the client could not read does not pass", async (t) => {
  const checks = checksOf({ error: "timeout" }, { error: "cut off", unparsed: true });

  t.match(checks, [{ verdict: "unknown", summary: /1 successful response.*op 2\): cut off/ }]);
});
