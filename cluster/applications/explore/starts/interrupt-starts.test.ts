import { checkers, type Op } from "porcupine-ts";
import type { StartLine } from "porcupine-ts/internal";
import t from "tap";
import { testedShare } from "../../../../reports/explanation/by-checker/trial-view.ts";
import { selectChecks } from "../../../run/verdict/checks/select-checks.ts";
import { explorationChecks } from "../plan/plan-starts.ts";
import { interruptStarts, type StartOptions } from "./interrupt-starts.ts";
import { StartWatch } from "./watch-start.ts";

const calls = ["CREATE write", "INSERT step", "SELECT read", "INSERT write", "DROP write"].map(
  (words) => {
    const [name, kind] = words.split(" ");
    return {
      node: "job",
      caller: "job",
      callee: "db",
      name,
      kind,
      text: name,
      ...(name === "DROP" && { failure: { kind: "error", text: "error" } as const }),
    };
  },
);
const [create, insert] = ["start:job:db:CREATE", "start:job:db:INSERT#2"];
const outcomes: Record<string, Partial<StartLine>> = {
  x: { problem: "the table exists" },
  h: { problem: "Docker is gone", isOfHost: true },
  m: { isKilled: false },
};

/** `script` has one of the `outcomes` for each boot. Any other boot passes. */
async function explored(script: string, options: Partial<StartOptions> = {}) {
  const [ops, tried] = [[] as Op[], [] as string[]];
  await interruptStarts({
    wanted: ["start:job"],
    seed: 1,
    known: [insert],
    async boot(write) {
      const boot = tried.push(write?.name ?? "control");
      const line = { boot, isKilled: !!write, ...(write && { write: write.name }) };
      const log = { calls: calls as never, dropped: 0, opaque: [] };
      return { line: { ...line, ...outcomes[script.charAt(boot - 1)] }, log };
    },
    record: (line) => ops.push({ ...line, index: ops.length, time: 0 } as Op),
    hasTime: () => true,
    isOver: () => false,
    onProgress: () => undefined,
    ...options,
  });
  return { ...checkers["starts"]?.check(ops, {}, {} as never), checker: "starts", tried };
}

t.test("only a failure that recurs around a good control is a finding", async (t) => {
  const verdicts = {
    valid: ["...", ".m."],
    invalid: [".x.x", ".x...x", ".x.xxx"],
    unknown: ["x", ".x", ".xxx", ".h.h", ".x.m"],
    vacuous: [".mm"],
  };
  for (const [verdict, scripts] of Object.entries(verdicts))
    for (const script of scripts) t.equal((await explored(script)).verdict, verdict, script);
  t.match(await explored(".x.x"), {
    tried: ["control", create, "control", create, insert],
    summary: /killed after CREATE \(2 of 2 fresh starts\).*the table exists/,
  });
});

t.test("a short budget goes to the write that has waited longest", async (t) => {
  for (const tested of [
    [create, insert],
    [insert, create],
  ])
    t.match(await explored("", { hasTime: () => false, sample: true, tested, known: tested }), {
      summary: `not tested, such as ${tested[1]}, because the budget ended first`,
      stats: { isShortened: true },
    });
});

t.test("only a sample passes with starts that the budget did not reach", async (t) => {
  const { stats } = await explored("", { hasTime: () => false, sample: true });

  t.match(await explored("", { hasTime: () => false }), { verdict: "vacuous" });
  t.equal(
    testedShare([{ checker: "starts", stats } as never]),
    "only a sample, with 1 of 2 interrupted starts tested",
  );
});

t.test("a write that fails or no longer exists is no pass", async (t) => {
  t.match(await explored("", { wanted: ["start:job:db:DROP"] }), { verdict: "vacuous" });
});

t.test("a finding, which a baseline may accept, hides no undecided trial", async (t) => {
  const [, others] = selectChecks({ ops: [] } as never);
  const found = await explored(".x.xx");
  for (const checker of ["starts", "trials"])
    t.match(others?.([{ ...found, checker }] as never), [
      { checker: "other-trials", verdict: "unknown", summary: insert },
    ]);
  t.same(others?.([await explored(".x.x")] as never), []);
});

t.test("after the kill, other services start again, and the host keeps its blame", async (t) => {
  const [watch, started] = [new StartWatch(undefined), [] as string[]];
  const takeLog = (done: (...results: unknown[]) => void) => done(null, { calls: [] });
  await watch.begin({ proxy: { takeLog }, start: (node: string) => started.push(node) } as never);
  await watch.end(0);
  watch.killed = "api";
  const exits = [{ node: "api" }, { node: "web" }, { node: "db", lost: "runtime", reason: "gone" }];
  const claimed = exits.map((exit) => watch.claimsExit(exit as never));
  t.same([claimed, started, watch.hostProblem], [[false, true, false], ["web"], "db: gone"]);
});

t.test("starts are refused without the proxy", async (t) => {
  t.throws(() => explorationChecks({ only: [create], calls: false }, {} as never), /turn off/);
  t.throws(() => explorationChecks({ only: [create] }, {} as never, "no NFQUEUE"), /NFQUEUE/);
});
