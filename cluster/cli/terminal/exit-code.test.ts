import { verdictsWorstFirst } from "porcupine-ts/internal";
import t from "tap";
import { type CampaignRun, outcomeOf } from "../../../reports/campaign/campaign.ts";
import { campaignOutcome } from "../../../reports/campaign/headline.ts";
import { formatCtrf } from "../../../reports/exports/ctrf.ts";
import { annotations } from "../../../reports/exports/github-annotations.ts";
import { formatJUnit } from "../../../reports/exports/junit.ts";
import { suiteOfCampaign, suiteOfRun } from "../../../reports/exports/suite.ts";
import { runOutcome, runOutcomes } from "../../../reports/outcome.ts";
import { syntheticCampaign } from "../../../reports/testing/synthetic-campaign.ts";
import { syntheticRun } from "../../../reports/testing/synthetic-run.ts";
import { exitCodes, worstExitCode } from "./exit-code.ts";

t.test("exit codes have the precedence 1 > 130 > 70 > 69 > 64 > 2 > 3 > 0", async (t) => {
  const order = [1, 130, 70, 69, 64, 2, 3, 0];
  for (const [at, code] of order.entries()) {
    t.equal(worstExitCode(order.slice(at).reverse()), code);
  }
  t.equal(worstExitCode([]), 3, "nothing at all proves nothing");
});

/** The exit codes of each verdict: alone, after an environment failure, interrupted, and with both. */
const codes = {
  invalid: [1, 1, 1, 1],
  unknown: [2, 69, 130, 130],
  vacuous: [3, 69, 130, 130],
  valid: [0, 69, 130, 130],
};

t.test("the exit code, JUnit, CTRF and a campaign agree on every end of a run", async (t) => {
  const { result: usual } = syntheticRun({ verdict: "valid", operations: 10 });
  const campaign = syntheticCampaign({ startedAt: usual.startedAt, seeds: 1 });
  for (const verdict of verdictsWorstFirst) {
    for (const [at, code] of codes[verdict].entries()) {
      const [interrupted, environment] = [at >= 2, at % 2 === 1 ? ["n1 exited"] : []];
      const result = { ...usual, verdict, interrupted, environment };
      const run = {
        ...(campaign.runs[0] as CampaignRun),
        verdict,
        ...(interrupted && { interrupted }),
        ...(environment[0] && { environment: environment[0] }),
      };
      const ofOne = { ...campaign, planned: [], runs: [run] };
      const title = JSON.stringify({ verdict, interrupted, environment });

      t.equal(exitCodes[runOutcome(result)], code, title);
      t.equal(outcomeOf(run), runOutcome(result), title);
      t.equal(campaignOutcome(ofOne) === "valid", code === 0, title);
      for (const suite of [suiteOfRun(result), suiteOfCampaign(ofOne)]) {
        t.equal(formatJUnit(suite).includes('failures="0" errors="0"'), code === 0, title);
        t.equal(JSON.parse(formatCtrf(suite)).results.summary.passed === 1, code === 0, title);
        t.equal(annotations(suite).length === 0, code === 0, title);
      }
    }
  }
});

t.test("outcomes have the order of their exit codes", async (t) => {
  t.same(
    runOutcomes.map((outcome) => exitCodes[outcome]),
    [1, 130, 69, 2, 3, 0],
  );
});
