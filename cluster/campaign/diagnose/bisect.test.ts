import t from "tap";
import type { RunResult } from "../../../reports/result.ts";
import { ClusterError } from "../../interfaces/errors.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { bisect } from "./bisect.ts";
import { kindsOf } from "./finding.ts";
import { cleanRunsNeeded, describeRate, missChance, noRuns } from "./rate.ts";
import { classifyTrial, type TrialResult } from "./trial.ts";

const images = [..."abcdef"];
const never = new AbortController().signal;

function search(
  outcomeOf: (image: string) => TrialResult["outcome"] | Error,
  more: Partial<Parameters<typeof bisect>[0]> = {},
) {
  const attempt = async (image: string): Promise<TrialResult> => {
    const outcome = outcomeOf(image);
    if (outcome instanceof Error) return { outcome: "undecided", reason: "", error: outcome };
    return { outcome, reason: "" };
  };
  return bisect({ images, attempt, measured: noRuns, confidence: 0.95, signal: never, ...more });
}

t.test("a rate from few runs demands more clean runs than the same rate from many", async (t) => {
  t.equal(
    describeRate({ ...noRuns, clean: 30, undecided: 4 }),
    "0 of 30 runs, so the rate is below 10%",
  );
  // C(10, 5) / C(20, 5)
  t.equal(
    missChance({ ...noRuns, same: 5, clean: 4, other: 1 }, 10).toFixed(6),
    (252 / 15504).toFixed(6),
  );
  const needed = [1, 5, 500].map((n) => cleanRunsNeeded({ ...noRuns, same: n, clean: n }, 0.95));
  t.same(needed, [38, 7, 5]);
  t.equal(cleanRunsNeeded({ ...noRuns, clean: 9 }, 0.95), Number.POSITIVE_INFINITY);
});

t.test("names a wrong image less often than the confidence allows", async (t) => {
  for (const percent of [15, 50, 90]) {
    const rng = createRng(percent);
    let wrong = 0;
    for (let trial = 0; trial < 300; trial++) {
      const first = rng.pick(images);
      const { suspects } = await search((image) =>
        image >= first && rng.chance(percent, 100) ? "same" : "clean",
      );
      if (suspects.length > 0 && suspects.join() !== first) wrong++;
    }
    t.ok(wrong <= 15, `${wrong} of 300 are wrong at a rate of ${percent}%`);
  }
});

t.test("an image that cannot be tested is never good", async (t) => {
  const missing = new ClusterError("E_IMAGE_MISSING", "no such image");
  for (const obstacle of ["other", "undecided", missing] as const) {
    const found = await search((image) =>
      image === "c" ? obstacle : image > "c" ? "same" : "clean",
    );
    t.same([found.suspects, found.lastGood], [["c", "d"], "b"]);
    const { tally } = found.tested.find(({ image }) => image === "c") ?? {};
    t.equal((tally?.other ?? 0) + (tally?.undecided ?? 0), obstacle === missing ? 1 : 3);
  }
});

t.test("both ends of the list are tested", async (t) => {
  t.has(await search(() => "same"), { suspects: ["a"], lastGood: null });
  const gone = await search(() => "clean");
  t.same(gone.suspects, []);
  t.same(
    gone.tested.map(({ image, tally }) => [image, tally.clean]),
    [["f", 30]],
  );
  const fixed = await search(() => "clean", { measured: { ...noRuns, same: 10 } });
  t.same([fixed.suspects, fixed.lastGood], [[], "f"]);
});

t.test("Ctrl-C leaves the images that are still suspected", async (t) => {
  const stop = new AbortController();
  const outcomeOf = (image: string) => {
    if (image === "f") return "same";
    stop.abort();
    return "clean";
  };
  t.same((await search(outcomeOf, { signal: stop.signal })).suspects, images);
});

t.test("tells the same failure from another, and a pass from no evidence", async (t) => {
  const runOf = (verdict: string, kind?: string, lost = 0, more = {}) => {
    const stats = { totals: lost > 0 ? { lostWrites: { count: lost, keys: 1 } } : {} };
    const anomalies = kind === undefined ? [] : [{ kind, related: [] }];
    const checks = [{ checker: "linearizable", verdict, anomalies, stats }];
    return {
      subject: "s",
      bug: null,
      verdict,
      checks,
      environment: [],
      ...more,
    } as unknown as RunResult;
  };
  const outcomeOf = (result: RunResult, again: RunResult) =>
    classifyTrial({ kind: kindsOf(result)[0] ?? "", result }, again).outcome;
  const stale = runOf("invalid", "stale-read");
  const lost = runOf("invalid", "lost-write", 3);
  t.equal(outcomeOf(stale, stale), "same");
  t.equal(outcomeOf(stale, lost), "other");
  t.equal(outcomeOf(runOf("invalid", "stale-read", 9), lost), "same");
  t.equal(outcomeOf(lost, runOf("invalid", "stale-read")), "other");
  t.equal(outcomeOf(lost, runOf("invalid", "duplicate", 9)), "other", "a loss as a side effect");
  t.equal(outcomeOf(runOf("invalid", "duplicate", 9), lost), "other");
  t.equal(outcomeOf(stale, runOf("valid")), "clean");
  t.equal(outcomeOf(stale, runOf("vacuous")), "undecided");
  t.equal(
    outcomeOf(stale, runOf("valid", undefined, 0, { environment: ["no memory"] })),
    "undecided",
  );
  t.equal(outcomeOf(stale, runOf("valid", undefined, 0, { interrupted: true })), "undecided");
});

t.test("a different crash is a different failure", async (t) => {
  const crashed = (signature?: string) => {
    const anomalies = [{ kind: "gave-up", related: [], detail: { kind: "exit", signature } }];
    const checks = [{ checker: "exits", verdict: "invalid", anomalies }];
    return { subject: "kv", bug: null, verdict: "invalid", checks } as unknown as RunResult;
  };
  const outcomeOf = (first: RunResult, again: RunResult) =>
    classifyTrial({ kind: kindsOf(first)[0] ?? "" }, again).outcome;
  t.equal(outcomeOf(crashed("a"), crashed("a")), "same");
  t.equal(outcomeOf(crashed("a"), crashed("b")), "other");
  t.equal(outcomeOf(crashed(), crashed("b")), "same", "a stored run without a signature");
});
