import t from "tap";
import { checkers } from "../checkers.ts";
import type { CheckResult } from "../contracts/checker.ts";
import type { Op } from "../history/history.ts";

// If a read saw a value that only a failed operation set, the reason must name that operation. Nothing else does.

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

type Call = readonly [f: string, value: unknown, type?: "ok" | "fail", answer?: unknown];

/** Checks sequential calls, each by a separate process. */
function check(checker: string, model: string, calls: readonly Call[]): CheckResult | undefined {
  const ops = calls.flatMap(([f, value, type = "ok", answer = value], process): Op[] => [
    { index: 2 * process, time: 0, process, type: "invoke", f, value },
    { index: 2 * process + 1, time: 0, process, type, f, value: answer },
  ]);
  return checkers[checker]?.check(ops, { model }, budget);
}

const cases: Record<string, readonly Call[]> = {
  register: [
    ["write", 7, "fail"],
    ["read", null, "ok", 7],
  ],
  "cas-register": [
    ["cas", [null, 7], "fail"],
    ["read", null, "ok", 7],
  ],
  "versioned-kv": [
    ["put", { value: 7, version: 0 }, "fail"],
    ["get", null, "ok", { value: 7, version: 1 }],
  ],
  set: [
    ["add", 7, "fail"],
    ["read", null, "ok", [7]],
  ],
  "append-list": [
    ["append", 7, "fail"],
    ["read", null, "ok", [7]],
  ],
  queue: [
    ["enqueue", 7, "fail"],
    ["dequeue", null, "ok", 7],
  ],
};

for (const [model, calls] of Object.entries(cases)) {
  t.test(`${model}: a failed operation whose value is seen is named`, async (t) => {
    const f = calls[0]?.[0];
    const [anomaly] = check("linearizable", model, calls)?.anomalies ?? [];
    t.match(anomaly, { kind: "phantom", operation: 2 });
    t.match(
      anomaly?.reason,
      `saw 7, which only the ${f} at index 0 sets, and that ${f} was recorded as failed: either a failed ${f} took effect, or the client records timeouts as failures`,
    );
    t.match(anomaly?.expected, "recorded as failed");
    t.equal(anomaly?.core?.at(-1)?.expected, anomaly?.expected);
  });
}

for (const checker of ["set", "set-full", "queue"]) {
  t.test(`checker ${checker} also names the failed operation`, async (t) => {
    const calls = cases[checker === "queue" ? "queue" : "set"] ?? [];
    const result = check(checker, "", calls);
    t.match(result, { verdict: "invalid", summary: /at index 0 .* recorded as failed/ });
  });
}

t.test("a stale value is linked to a failed write that would have restored it", async (t) => {
  const calls: Call[] = [
    ["write", 7],
    ["write", 8],
    ["write", 7, "fail"],
    ["read", null, "ok", 7],
  ];
  const [anomaly] = check("linearizable", "register", calls)?.anomalies ?? [];
  t.match(
    anomaly?.reason,
    /no operation sets 7 again, except for the write at index 4, which was recorded as failed/,
  );
});

t.test("a failed write of a different value is not given as the reason", async (t) => {
  const calls: Call[] = [
    ["write", 8, "fail"],
    ["read", null, "ok", 7],
  ];
  const [anomaly] = check("linearizable", "register", calls)?.anomalies ?? [];
  t.match(anomaly?.reason, /saw 7, but no operation that sets it had been called by then$/);
});
