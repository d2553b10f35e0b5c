import type { Verdict } from "porcupine-ts";
import t from "tap";
import { describeBug, describeSystem, type Runs } from "./figures.ts";

const runsOf = (...verdicts: Verdict[]): Runs =>
  verdicts.map((verdict, at) => ({
    seed: at + 1,
    verdict,
    durationMs: 50_000,
    caughtBy: verdict === "invalid" ? ["exits"] : [],
  }));

t.test("only an invalid run is a catch, and only if its seed passes without the bug", async (t) => {
  const runs = runsOf("invalid", "invalid", "unknown", "vacuous", "valid");
  const correct = runsOf("valid", "invalid", "valid", "valid", "valid");

  t.equal(describeBug("M1", runs, correct), "  M1   X!uv.  exits");
});

t.test("the figures cover one run, all runs, and only the time that was simulated", async (t) => {
  const bugs = [
    { series: "M", runs: runsOf("invalid", "invalid", "invalid") },
    { series: "M", runs: runsOf("valid", "invalid", "unknown") },
    { series: "C", runs: runsOf("valid", "valid", "vacuous") },
  ];

  const lines = describeSystem(bugs, runsOf("valid", "valid", "unknown")).split("\n");

  t.equal(
    lines[0],
    "  correct system: 2 valid, 0 invalid, 1 unknown, 0 vacuous; a run lasts 50 (50 to 50) s",
  );
  t.match(lines[1], "  M bugs (2): 1 (1 to 2) in one run; 2 in any run; 1 in 1 min; 2 in 2 min;");
  t.equal(lines[3], "  all bugs (3): 1 (1 to 2) in one run; 2 in any run; 1 in 1 min; 2 in 2 min");
});
