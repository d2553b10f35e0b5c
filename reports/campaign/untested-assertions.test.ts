import t from "tap";
import { formatCampaignMarkdown } from "../exports/campaign-markdown.ts";
import type { AssertionResult, CheckerResult } from "../result.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import type { CampaignRun } from "./campaign.ts";
import { findingsIn } from "./cells.ts";
import { digestOf } from "./files/digest.ts";
import { parseRun } from "./files/parse-run.ts";
import { mayBe } from "./findings/name-finding.ts";
import { isKnownRun } from "./findings/notes.ts";
import { createFigureReader } from "./history-figures.ts";
import { untestedInWords } from "./untested-assertions.ts";

const campaign = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const { result } = syntheticRun({ verdict: "valid", operations: 10 });

/** A stored run of `subject` with only this check. */
function runWith(subject: string, fields: Partial<CheckerResult>): CampaignRun {
  const usual = { checker: "assertions", summary: "", anomalies: [], tookMs: 0 };
  const check: CheckerResult = { ...usual, verdict: "valid", ...fields };
  const figures = createFigureReader().figures();
  const digest = digestOf({ result: { ...result, checks: [check] }, figures, turns: {} });
  const run = { ...campaign.runs[0], subject, bug: null, verdict: check.verdict, digest };
  return parseRun(JSON.parse(JSON.stringify(run))) as CampaignRun;
}

t.test("an assertion is untested if no run of its system tested it", async (t) => {
  const seen = (
    message: string,
    status: AssertionResult["status"],
    kind: AssertionResult["kind"] = "sometimes",
  ) => ({ kind, message, status, location: "" });
  const runs = [
    runWith("a", { assertions: [seen("retry", "untested"), seen("split", "untested")] }),
    runWith("a", { assertions: [seen("retry", "passed"), seen("sum", "untested", "always")] }),
    runWith("b", { assertions: [seen("split", "passed")] }),
  ];
  t.same(untestedInWords({ runs }), [
    'Untested behavior of a after 2 runs (2 of 3 assertions): "split" was never true; "sum" was never reached.',
  ]);
  t.match(formatCampaignMarkdown({ ...campaign, runs }), '"split" was never true');
});

t.test("each failed assertion is a finding, which a known one does not hide", async (t) => {
  const failing = (...messages: string[]): CampaignRun =>
    runWith("a", {
      verdict: "invalid",
      anomalies: messages.map((message) => {
        return { kind: "failed-assertion", related: [], detail: { kind: "assertion", message } };
      }),
    });
  const [known, other] = ['a, failed assertion, "sum"', 'a, failed assertion, "sum, rounded"'];
  t.same(findingsIn(failing("sum", "sum, rounded")), [known, other]);
  t.equal(mayBe(known, other), false);
  t.equal(isKnownRun(failing("sum"), { [known]: "ticket 1" }), true);
  t.equal(isKnownRun(failing("sum", "sum, rounded"), { [known]: "ticket 1" }), false);
});
