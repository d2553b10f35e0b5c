import type { Op } from "porcupine-ts";
import t from "tap";
import type { WorkloadName } from "../workloads.ts";
import { outcome } from "./evidence.ts";
import { type FinishedRun, judge } from "./judge.ts";

type Call = readonly [f: string, value: unknown, type?: Op["type"]];

/** The verdict of the workload's own check. The last call is a final read, and Whitewater's checkers all fail. */
function verdictOf(workload: WorkloadName, calls: readonly Call[], hasLagged = false) {
  const ops = calls.flatMap(([f, value, type = "ok"], time): Op[] => [
    { index: 2 * time, time, process: time, type: "invoke", f, value },
    { index: 2 * time + 1, time, process: time, type, f, value },
  ]);
  return judge({
    config: { workload } as FinishedRun["config"],
    program: { kind: "native", file: "", hash: "" },
    ops,
    checkHistory: (checks) => checks.map(({ checker }) => outcome(checker, "invalid", "")),
    finalNs: calls.length - 1,
    isInterrupted: false,
    hasLagged,
    messages: { clients: 0, servers: 0 },
    stray: undefined,
  })[0]?.verdict;
}

t.test("Whitewater's lag excuses a late value, and no violation of safety", async (t) => {
  const late: Call[] = [
    ["add", 1],
    ["read", []],
  ];
  t.equal(verdictOf("broadcast", late), "invalid");
  t.equal(verdictOf("broadcast", late, true), "unknown");
  t.equal(verdictOf("lin-kv", [["read", 1]], true), "invalid");
});

t.test("a counter may include any subset of the unacknowledged adds", async (t) => {
  const adds: Call[] = [
    ["add", 3],
    ["add", -2, "info"],
    ["add", 4, "info"],
  ];
  const accepted = [-1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 2 ** 52].filter(
    (sum) => verdictOf("pn-counter", [...adds, ["read", sum]]) === "valid",
  );
  t.strictSame(accepted, [1, 3, 5, 7]);
});
