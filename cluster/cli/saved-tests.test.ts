import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { durationIn } from "../../workloads/src/yaml/units.ts";
import { ClusterError } from "../interfaces/errors.ts";
import { runSavedTests } from "./saved-tests.ts";

/** One pair with different seeds, so that each test needs its own boot. */
function testsOf(t: Test, ...systems: string[]): string[] {
  const files = systems.map((system, seed) => [
    `${seed}.yaml`,
    `system: ../${system}\nonly: like+like\nseed: ${seed}`,
  ]);
  return [join(t.testdir({ a: "", b: "", tests: Object.fromEntries(files) }), "tests")];
}

function explored(status: "held" | "broken", interrupted = false) {
  const pairs = [{ name: "like+like", operations: ["like", "like"], trials: 3, status }];
  const checks = [{ checker: "trials", stats: { pairs } }];
  const result = { sentence: "", environment: [], interrupted, checks };
  return { result, outcome: { verdict: "valid", report: null } } as never;
}

t.test("all boots of one system share the budget", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const budgets: number[] = [];
  const flags = { driver: "auto", budget: "1s" };
  const paths = testsOf(t, "a", "a", "a", "b", "b");
  const { verdict, tests } = await runSavedTests(paths, flags, async (_, { duration }) => {
    budgets.push(Number(durationIn(duration)));
    nowMs += [50, 950, 1001][budgets.length - 1] ?? 0;
    return explored("held");
  });
  t.same(
    [verdict, ...tests.map((one) => one.verdict)],
    ["vacuous", "valid", "valid", "vacuous", "valid", "vacuous"],
  );
  t.match(tests[2]?.summary, "the budget ended first");
  t.same(budgets, [1000, 950, 1000]);
});

t.test("an interruption keeps the results of the finished tests", async (t) => {
  const paths = testsOf(t, "a", "a", "a");
  const interruptedAt = (boot: number, end: () => never) => {
    const stop = new AbortController();
    return runSavedTests(paths, { driver: "auto", signal: stop.signal }, async (_, { seed }) => {
      if (seed !== boot) return explored("broken");
      stop.abort();
      return end();
    });
  };
  const duringBoot = (): never => {
    throw new ClusterError("E_INTERRUPTED", "interrupted");
  };
  for (const end of [duringBoot, () => explored("held", true)]) {
    const { tests } = await interruptedAt(1, end);
    t.same(
      tests.map(({ verdict }) => verdict),
      ["invalid", "unknown", "unknown"],
    );
  }
  await t.rejects(interruptedAt(0, duringBoot), { code: "E_INTERRUPTED" });
});

t.test("the error for a test in another encoding names its file", async (t) => {
  const [folder = ""] = testsOf(t, "a");
  writeFileSync(join(folder, "old.yaml"), Buffer.from("finding: d\u00e9j\u00e0", "latin1"));
  const tested = runSavedTests([folder], { driver: "auto" }, async () => explored("held"));
  await t.rejects(tested, /old\.yaml: the text is not valid UTF-8/);
});
