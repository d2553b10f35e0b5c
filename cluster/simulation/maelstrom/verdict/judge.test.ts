import type { Op } from "porcupine-ts";
import t from "tap";
import type { WorkloadName } from "../workloads.ts";
import { outcome } from "./evidence.ts";
import { type FinishedRun, judge } from "./judge.ts";
import { judgeStored } from "./judge-stored.ts";

type Call = readonly [f: string, value: unknown, type?: Op["type"], key?: string];

/** The verdict of the workload's own check. The last call is a final read, and of Whitewater's checkers only `linearizable` fails. */
function verdictOf(workload: WorkloadName, calls: readonly Call[], hasLagged = false) {
  return resultsOf(workload, calls, hasLagged, calls.length - 1)[0]?.verdict;
}

function resultsOf(
  workload: WorkloadName,
  calls: readonly Call[],
  hasLagged: boolean,
  finalNs: number,
) {
  const ops = calls.flatMap(([f, value, type = "ok", key = "0"], time): Op[] => [
    { index: 2 * time, time, process: time, type: "invoke", f, key, value },
    { index: 2 * time + 1, time, process: time, type, f, key, value, node: `n${time}` },
  ]);
  return judge({
    config: { workload } as FinishedRun["config"],
    program: { kind: "native", file: "", hash: "" },
    ops,
    checkHistory: (checks) =>
      checks.map(({ checker }) =>
        outcome(checker, checker === "linearizable" ? "invalid" : "valid", ""),
      ),
    finalNs,
    isInterrupted: false,
    lag: hasLagged ? "the machine is busy" : undefined,
    messages: { clients: 0, servers: 4, stale: 2 },
    stray: undefined,
  });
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

t.test("a set may lose an unacknowledged value only until it is read", async (t) => {
  const [add, has, lacks]: [Call, Call, Call] = [
    ["add", 1, "info"],
    ["read", [1]],
    ["read", []],
  ];
  t.equal(verdictOf("g-set", [add, lacks, has]), "valid");
  t.equal(verdictOf("g-set", [add, has, lacks]), "invalid");
  t.equal(verdictOf("g-set", [add, lacks]), "vacuous");
});

t.test("failed final reads are no evidence", async (t) => {
  for (const workload of ["g-set", "g-counter"] as const)
    t.equal(
      verdictOf(workload, [
        ["add", 1],
        ["read", null, "fail"],
      ]),
      "unknown",
    );
});

t.test("a polled message does not stand for an equal one on another key", async (t) => {
  const poll: Call = ["poll", { a: [[1, 1]] }];
  t.equal(verdictOf("kafka", [["send", 1, "ok", "a"], poll]), "valid");
  t.equal(verdictOf("kafka", [["send", 1, "ok", "b"], poll]), "invalid");
});

t.test("a node that fails its final read gets a note", async (t) => {
  const noteAfter = (read: Call) =>
    resultsOf("g-set", [["add", 1], ["read", [1]], read], false, 1).find(
      ({ checker }) => checker === "note",
    )?.summary;
  t.match(noteAfter(["read", null, "fail"]), /final read on n2 .* not checked/);
  t.equal(noteAfter(["read", [1]]), undefined);

  const failed: Call = ["read", null, "fail"];
  const results = resultsOf("g-set", [["add", 1], ["read", [1]], failed, failed], false, 2);
  t.match(
    results.find(({ checker }) => checker === "note")?.summary,
    /^the final read on n2 .*, n3 /,
  );
});

t.test("the count of messages mentions stale responses", async (t) => {
  const results = resultsOf("g-counter", [["read", 0]], false, 0);
  t.match(results.find(({ checker }) => checker === "messages")?.summary, "2 stale responses");
});

t.test("a malformed response is known by its field, and in older runs by its error", async (t) => {
  const isFound = (end: Partial<Op>) => {
    const call: Op = { index: 0, time: 0, process: 0, type: "invoke", f: "generate" };
    const ops: Op[] = [call, { ...call, index: 1, type: "info", ...end }];
    const system = { system: "s", bin: "s", workload: "unique-ids", strict: true };
    const stored = { checks: [outcome("availability", "invalid", "")] };
    return judgeStored(system, ops, stored, {}).some(({ checker }) => checker === "protocol");
  };

  t.ok(isFound({ error: "any words", malformed: true }));
  t.ok(isFound({ error: "malformed response {}: expected the type generate_ok" }));
  t.notOk(isFound({ error: "timeout" }));
});
