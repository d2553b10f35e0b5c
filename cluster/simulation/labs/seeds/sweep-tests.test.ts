import { join } from "node:path";
import t from "tap";
import { callCli } from "../../../cli/testing/call-cli.ts";
import type { TestRun } from "./run-test.ts";
import { sweepTests } from "./sweep-tests.ts";

t.test("a failure must repeat, and a test that cannot run is tried once", async (t) => {
  let calls = 0;
  const failed = { ending: { kind: "exit", code: 1 } } as const;
  const runs: Record<string, () => Partial<TestRun>> = {
    TestPasses: () => ({ output: "--- PASS: TestPasses (1.00s)" }),
    TestFails: () => failed,
    TestDiffers: () => ({ ...failed, hash: String(calls++) }),
    TestIsHuge: () => ({ ending: { kind: "unsupported", call: "over 4 GB of memory" } }),
    TestIsSlow: () => ({ ending: { kind: "watchdog", afterMs: 1000 } }),
    TestExits: () => ({}),
  };
  const seen: Record<string, string[]> = {};
  const quiet = { output: "", hash: "", virtualSeconds: 1, files: new Map() };
  await sweepTests({
    tests: Object.keys(runs),
    seeds: { from: 1, to: 2 },
    jobs: 1,
    signal: new AbortController().signal,
    execute: async (test) => ({ ...quiet, ending: { kind: "exit", code: 0 }, ...runs[test]?.() }),
    onResult: async ({ test, verdict }) => {
      seen[test] = [...(seen[test] ?? []), verdict];
    },
  });
  t.same(seen, {
    TestPasses: ["valid", "valid"],
    TestFails: ["invalid", "invalid"],
    TestDiffers: ["unknown"],
    TestIsHuge: ["unknown"],
    TestIsSlow: ["unknown"],
    TestExits: ["vacuous"],
  });
});

t.test("wrong flags are refused before the build", async (t) => {
  const cases = {
    "--run 3A": /--run needs --seeds/,
    "--seeds 1..2 --race": /cannot be used with option '--race'/,
    "--seeds 1..2 --env DEBUG": /NAME=VALUE/,
    "--seeds 1..2 --lab kvraft1": /no tests in kvraft1. Pass --lab with one of raft1/,
  };
  const course = join(import.meta.dirname, "testing/course");
  for (const [flags, stderr] of Object.entries(cases)) {
    t.match(await callCli("lab", course, ...flags.split(" ")), { code: 64, stderr }, flags);
  }
});
