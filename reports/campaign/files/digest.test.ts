import type { Anomaly } from "porcupine-ts";
import t from "tap";
import { campaignMessage } from "../../exports/campaign-message.ts";
import { formatJUnit } from "../../exports/junit.ts";
import { suiteOfCampaign } from "../../exports/suite.ts";
import type { CheckerResult } from "../../result.ts";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import { syntheticRun } from "../../testing/synthetic-run.ts";
import type { CampaignRun } from "../campaign.ts";
import { summaryOf } from "../campaign-summary.ts";
import { findingsIn } from "../cells.ts";
import { listFindings } from "../findings/list-findings.ts";
import { mayBe } from "../findings/name-finding.ts";
import { isKnownRun } from "../findings/notes.ts";
import { createFigureReader } from "../history-figures.ts";
import { digestOf } from "./digest.ts";
import { parseRun } from "./parse-run.ts";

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

t.test("a known anomaly does not hide another kind in the same check", async (t) => {
  const failing = (...classes: ("lost-call" | "duplicate")[]): CampaignRun =>
    runWith("a", {
      checker: "eventually",
      verdict: "invalid",
      class: "lost-call",
      anomalies: classes.map((own) => ({ kind: "custom", class: own, related: [] })),
    });
  const baseline = { [findingsIn(failing("lost-call"))[0] ?? ""]: "ticket 1" };
  t.equal(isKnownRun(failing("lost-call", "lost-call"), baseline), true);
  t.equal(isKnownRun(failing("lost-call", "duplicate"), baseline), false);
});

t.test("a campaign lists each crash and each plain anomaly of one run", async (t) => {
  const usual = { verdict: "invalid", summary: "", tookMs: 0 } as const;
  const crash = (node: string, signature: string): Anomaly => ({
    kind: "gave-up",
    related: [],
    observed: `${node} started; it crashed`,
    detail: { kind: "exit", reason: "", isCorrupt: false, signature },
  });
  const classes = ["lost-write", "write-skew", "incompatible-order", "dirty-read"] as const;
  const checks: CheckerResult[] = [
    {
      ...usual,
      checker: "transactions",
      class: "lost-write",
      anomalies: classes.map((own) => ({ kind: "custom", class: own, related: [], operation: 1 })),
    },
    {
      ...usual,
      checker: "exits",
      anomalies: [crash("n1", "a"), crash("n2", "a"), crash("n2", "b")],
    },
  ];
  const listed = (bug: string | null): string[] => {
    const figures = createFigureReader().figures();
    const digest = digestOf({ result: { ...result, bug, checks }, figures, turns: {} });
    const run = { ...campaign.runs[0], subject: "kv", bug: null, verdict: "invalid", digest };
    return listFindings({ ...campaign, runs: [run as CampaignRun] }, []).new.map(
      ({ name }) => name,
    );
  };

  t.same(listed(null), [
    "kv, lost write",
    "kv, incompatible orders",
    "kv, dirty read",
    "kv, node crash (exits), a",
    "kv, node crash (exits), b",
  ]);
  const figures = createFigureReader().figures();
  const { symptoms } = digestOf({ result: { ...result, bug: null, checks }, figures, turns: {} });
  t.match(symptoms.at(-1)?.further, /: n2 started, and it crashed$/, "its sentence is one clause");
  t.same(listed("M1"), ["kv, lost write"], "a planted bug is one finding");
});

t.test("notifications and JUnit describe each finding outside the baseline", async (t) => {
  const failing = (node: string): CampaignRun =>
    runWith("a", {
      verdict: "invalid",
      anomalies: ["old", "sum", "order"].map((message) => ({
        kind: "failed-assertion",
        related: [],
        observed: `${node} failed ${message}`,
        detail: { kind: "assertion", message },
      })),
    });
  const baseline = { 'a, failed assertion, "old"': "ticket 1" };
  const night = { ...campaign, baseline, runs: [failing("n1"), failing("n2")] };
  t.same(
    campaignMessage(night, []).findings.map(({ sentence }) => sentence),
    ["Failed assertion: n1 failed sum", "Failed assertion: n1 failed order"],
  );
  t.match(formatJUnit(suiteOfCampaign(night)), /message="[^"]*n2 failed sum".*\n.*n2 failed order/);
  t.equal(summaryOf(night, "").sightings.length, 1, "sentences do not split alike runs");
});

t.test("the finding that names a run does not borrow the sentence of a worse one", async (t) => {
  const run = runWith("a", {
    checker: "transactions",
    verdict: "invalid",
    class: "write-skew",
    anomalies: (["write-skew", "lost-write"] as const).map((own) => {
      const kind = own === "lost-write" ? own : "custom";
      return { kind, class: own, related: [], operation: 1, observed: `a ${own}` };
    }),
  });
  t.same(
    listFindings({ ...campaign, runs: [run] }, []).new.map(({ last }) => last.run.sentence),
    ["Write skew: a write-skew", "Lost write: a lost-write"],
  );
});
