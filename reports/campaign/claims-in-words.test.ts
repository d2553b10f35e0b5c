import t from "tap";
import type { Need, SettledClaim } from "../claims/claim.ts";
import { formatCampaignMarkdown } from "../exports/markdown-reports.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { gapsOf } from "./alerts.ts";
import type { CampaignResult, CampaignRun } from "./campaign.ts";
import { summaryOf } from "./campaign-summary.ts";
import { claimRows, claimsInWords } from "./claims-in-words.ts";
import { claimDigest, withoutRepeatedWords } from "./files/claim-digest.ts";
import { parseRun } from "./files/parse-run.ts";
import { untestedRuns } from "./untested-runs.ts";

const sample = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const usual = sample.runs[0] as Required<CampaignRun>;

function claimOf(name: string, need: Need = "required") {
  return { id: `fault/${name}`, text: `${name} faults`, need, source: "`survives`" };
}

function held(name: string): SettledClaim {
  return { ...claimOf(name), status: "held", witnesses: 1, evidence: "" };
}

function untested(name: string, need: Need): SettledClaim {
  return { ...claimOf(name, need), status: "untested", code: "none", reason: "not chosen" };
}

function runOf(subject: string, ...claims: SettledClaim[]): CampaignRun {
  return { ...usual, subject, claims: claimDigest(claims) };
}

/** The runs as a later reader gets them from the run log. */
function night(day: number, ...runs: object[]): CampaignResult {
  const compact = withoutRepeatedWords();
  const lines = runs.map((run) => JSON.stringify(compact(run as CampaignRun)));
  const stored = lines.flatMap((line) => parseRun(JSON.parse(line)) ?? []);
  return { ...sample, planned: [], startedAt: `2026-12-0${day}T12:00:00.000Z`, runs: stored };
}

const noticesOf = (result: CampaignResult) => gapsOf(result, []).map(({ text }) => text);

t.test("each claim has its number of runs, and the last campaign in which it held", async (t) => {
  const violated: SettledClaim = { ...claimOf("pause"), status: "violated", reason: "" };
  const tonight = night(
    5,
    {
      ...runOf("a", held("kill"), held("pause"), untested("clock", "optional")),
      interrupted: true,
    },
    runOf("a", held("kill"), untested("pause", "optional"), untested("disk", "excluded")),
    runOf("a", untested("kill", "optional"), untested("pause", "optional")),
    runOf("b", untested("pause", "optional")),
  );
  const nights = [
    night(1, runOf("a", held("pause"))),
    night(2, runOf("a", held("pause"))),
    night(3, runOf("a", held("pause")), { ...runOf("a", violated), verdict: "invalid" }),
    { ...night(4, runOf("a", held("pause"))), canaries: [{ name: "M1", runs: [usual] }] },
    tonight,
  ].map((one) => summaryOf(one, ""));

  const lacking = (runs: string) => `optional, but untested in ${runs}: not chosen`;
  t.same(claimRows(tonight, nights), [
    ["a", "pause faults", "0 of 2 runs", "2026-12-02 12:00", lacking("2 runs")],
    ["b", "pause faults", "0 of 1 run", "–", lacking("1 run")],
    ["a", "kill faults", "1 of 2 runs", "this campaign", lacking("1 run")],
  ]);
  t.equal(claimsInWords(tonight), "1 of 4 claims tested (1 excluded)");
  t.match(
    formatCampaignMarkdown(tonight, { earlier: nights.slice(0, -1) }),
    "| a | pause faults | 0 of 2 runs | 2026-12-02 12:00 |",
  );
});

t.test("claims that no run tested share one notice, and so do excluded claims", async (t) => {
  const claims = [
    untested("kill", "optional"),
    untested("pause", "optional"),
    untested("disk", "excluded"),
  ];
  const result = night(
    1,
    ...["a", "a", "b", "c"].map((subject) => runOf(subject, ...claims)),
    runOf("c", held("kill"), held("disk")),
    { ...runOf("d", untested("kill", "required")), verdict: "invalid" },
  );

  t.match(noticesOf(result), {
    length: 3,
    0: /^Some combinations never tested a required claim: kv on d.* lacks kill faults\.$/,
    1: "No run tested: kill faults, pause faults in a, b (not chosen); pause faults in c (not chosen).",
    2: "Excluded from every run: disk faults in a, b (`survives`).",
  });
});

t.test("a run stores words only if one of its statuses is new for its system", async (t) => {
  const { runs } = night(
    1,
    ...["a", "a", "b"].map((subject) => runOf(subject, held("kill"))),
    runOf("a", untested("kill", "optional")),
  );

  t.same(
    runs.map(({ claims }) => claims?.words !== undefined),
    [true, false, true, true],
  );
  t.same(runs[1]?.claims, { ids: { held: ["fault/kill"] } });
});

t.test("damaged claims are dropped, and the run stays", async (t) => {
  const ids = { held: ["load"] };
  for (const claims of [7, { ids: { held: "x" } }, { ids, words: { load: { text: 1 } } }]) {
    t.same(parseRun({ ...usual, claims }), usual);
  }
});

t.test("the runs of earlier versions keep their caveats", async (t) => {
  const open = ["retry", "split"].map((id) => ({ id, message: id, kind: "sometimes" }));
  const older = (assertions: object) => {
    const caveats = { durabilityNotTested: "no power loss", shortfall: "no time" };
    return { ...usual, ...caveats, digest: { ...usual.digest, assertions } };
  };
  const runs = [older({ tested: [], untested: open }), older({ tested: ["retry"], untested: [] })];

  t.match(noticesOf(night(1, ...runs)), [
    "lacks the whole workload.",
    "No run tested: split in raft-kv (never true).",
    "Excluded from every run: durability in raft-kv (no power loss).",
  ]);
});

t.test("vacuous runs are grouped by code, and those of earlier versions by text", async (t) => {
  const vacuous = (sentence: string, reasonCode?: string) => {
    return { ...usual, verdict: "vacuous", sentence, reasonCode };
  };
  const result = night(
    1,
    ...["No kill worked", "No pause worked", "No clock worked"].map((one) => vacuous(one, "a")),
    vacuous("No kill worked", "b"),
    ...["Only 3 writes", "Only 14 writes"].map((one) => vacuous(one)),
  );

  t.same(
    untestedRuns(result)
      .flat()
      .map(({ count, reason }) => `${count} ${reason}`),
    ["3 No kill worked", "2 Only 3 writes", "1 No kill worked"],
  );
});

t.test("the parts of a check with a finding are not called untested", async (t) => {
  const check = { ...claimOf(""), id: "check/trials", status: "violated", reason: "" } as const;
  const part = { ...untested("pair", "optional"), id: "check/trials/all-pairs" };
  t.match(noticesOf(night(5, runOf("a", check, part), runOf("b", part))).join(), "faults in b (");
});

t.test("a cell whose replicas diverged does not lack their agreement", async (t) => {
  const check = { ...claimOf(""), id: "check/sets", status: "violated", reason: "" } as const;
  const part = { ...untested("agreement", "required"), id: "check/sets/replicas-agree" };
  t.same(noticesOf(night(5, { ...runOf("a", check, part), verdict: "invalid" })), []);
});

t.test("the claims of cells that did not run stay in the total", async (t) => {
  const [first, second] = [
    runOf("a", held("kill")),
    { ...runOf("a", held("pause")), workload: "b" },
  ];
  const short = (day: number) =>
    night(day, first, { ...usual, subject: "a", workload: "b", skipped: "the budget was spent" });
  const nights = [
    night(1, runOf("a", held("removed"))),
    night(2, first, second),
    short(3),
    short(4),
  ].map((one) => summaryOf(one, ""));

  t.equal(claimsInWords(short(4), nights), "1 of 2 claims tested (1 combination did not run)");
  t.match(claimRows(short(4), nights)[0], ["a", "fault/pause", "0 of 0 runs", "2026-12-02"]);
});
