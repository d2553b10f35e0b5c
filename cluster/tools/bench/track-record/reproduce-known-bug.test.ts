import t from "tap";
import { exitCodeOf, formatScores, type RunEnd, reproduceKnownBug } from "./reproduce-known-bug.ts";

const bug = { name: "log/known/7", control: "log/known/7-control" };

/** Runs the bug with fake runs that have these results in order. The last result repeats. */
async function execute(
  ends: { readonly bug: readonly number[]; readonly control: readonly number[] },
  runs: number | null = null,
) {
  const played = { bug: 0, control: 0 };
  const score = await reproduceKnownBug(bug, runs, async (workload): Promise<RunEnd> => {
    const which = workload === bug.name ? "bug" : "control";
    const code = ends[which][played[which]] ?? ends[which].at(-1) ?? 70;
    played[which] += 1;
    return { code, line: `exited with ${code}` };
  });
  return { score, played, code: exitCodeOf([score]), text: formatScores([score]) };
}

t.test("a bug runs until it is found, and its control until it is valid", async (t) => {
  const { played, code, text } = await execute({ bug: [0, 3, 1], control: [2, 0] });
  t.same(played, { bug: 3, control: 2 });
  t.equal(code, 0);
  t.match(
    text,
    /^log\/known\/7 {3}found in 1 of 2 runs \(95% CI: 9 to 91%\), 1 undecided {3}control/,
  );
  t.match(text, /control: 1 of 1 valid, 1 undecided$/);
});

t.test("a fixed number of runs is completed, whatever they find", async (t) => {
  const { played, text } = await execute({ bug: [1], control: [0] }, 4);
  t.same(played, { bug: 4, control: 4 });
  t.match(text, /found in 4 of 4 runs .* control: 4 of 4 valid/);
});

t.test("a missed bug, a false alarm or a bug that could not run is not a success", async (t) => {
  const missed = await execute({ bug: [0], control: [0] });
  t.match(missed, { code: 1, played: { bug: 5 }, text: /not found in 0 of 5 runs/ });
  t.equal((await execute({ bug: [1], control: [1] })).code, 1);
  t.equal((await execute({ bug: [3, 2], control: [0] })).code, 3);
  t.equal((await execute({ bug: [1], control: [3] })).code, 3);
  const absent = await execute({ bug: [69], control: [0] });
  t.match(absent, {
    code: 69,
    played: { bug: 1, control: 0 },
    text: /not run {3}exited with 69/,
  });
  t.match(await execute({ bug: [1, 69], control: [0] }, 2), {
    code: 0,
    text: /1 of 1 runs.*1 undecided/,
  });
});

t.test("a bug with built-in controls is decided by its own runs", async (t) => {
  for (const [code, expected] of [
    [1, 0],
    [0, 1],
    [2, 3],
    [69, 69],
  ] as const) {
    const workloads: string[] = [];
    const score = await reproduceKnownBug({ ...bug, control: null }, 1, async (workload) => {
      workloads.push(workload);
      return { code, line: "" };
    });
    t.same([workloads, exitCodeOf([score])], [[bug.name], expected]);
    t.match(formatScores([score]), code === 69 ? "not run" : "control: built in");
  }
});
