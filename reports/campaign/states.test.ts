import t from "tap";
import type { SettledClaim } from "../claims/claim.ts";
import { suiteOfCampaign } from "../exports/suite.ts";
import { syntheticCampaign } from "../testing/synthetic-campaign.ts";
import { alertsOf } from "./alerts.ts";
import { type CampaignResult, type CampaignRun, campaignVerdict } from "./campaign.ts";
import { claimsInWords } from "./claims-in-words.ts";
import { claimDigest, withoutRepeatedWords } from "./files/claim-digest.ts";
import { parseRun } from "./files/parse-run.ts";
import { campaignHeadline } from "./headline.ts";
import { statesInWords } from "./states.ts";

const synthetic = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const claim = { id: "state/snapshot", text: "the state snapshot", need: "optional", source: "" };
const missed = { ...claim, status: "untested", isOwed: true, code: "", reason: "no such line" };
const reached = (witnesses: number, underFaults: object) => ({
  ...claim,
  status: "held",
  witnesses,
  underFaults,
  evidence: "",
});

function campaignOf(...claims: object[]): CampaignResult {
  const compact = withoutRepeatedWords();
  const runs = claims.map((one, seed) => {
    const run = { ...synthetic.runs[0], seed, claims: claimDigest([one as SettledClaim]) };
    return parseRun(JSON.parse(JSON.stringify(compact(run)))) as CampaignRun;
  });
  return { ...synthetic, planned: [], runs };
}

t.test("a campaign that never reaches a declared state is vacuous in every output", async (t) => {
  const campaign = campaignOf(missed, missed);

  t.equal(campaignVerdict(campaign), "vacuous");
  t.equal(campaignHeadline(campaign, []).text, "Action needed: no run tested the state snapshot.");
  t.match(alertsOf(campaign, []), [{ text: /snapshot: no such line/, isAlarm: true }]);
  t.ok(suiteOfCampaign(campaign).cases.some(({ outcome }) => outcome === "vacuous"));
});

t.test("a shard and a campaign with --allow-unreached only list it", async (t) => {
  const shard = { index: 1, count: 2, fingerprint: "" };
  for (const more of [{ shard }, { allowsUnreached: true as const }]) {
    const campaign = { ...campaignOf(missed), ...more };
    t.equal(campaignVerdict(campaign), "valid");
    t.match(campaignHeadline(campaign, []), { level: "look", text: /the state snapshot/ });
    t.match(alertsOf(campaign, []), [{ text: /snapshot/, isAlarm: false }]);
  }
});

t.test("one run that reaches it is enough, and the counts add up", async (t) => {
  const campaign = campaignOf(missed, reached(2, { pause: 1 }), reached(3, { kill: 3, pause: 1 }));

  t.equal(campaignVerdict(campaign), "valid");
  t.same(statesInWords(campaign), [
    "raft-kv reached snapshot 5 times, in 2 of 3 runs (under kill 3, pause 2).",
  ]);
});

t.test("the total of the claims includes the excluded ones", async (t) => {
  const excluded = { ...missed, id: "durability", need: "excluded", isOwed: undefined };
  t.equal(claimsInWords(campaignOf(reached(1, {}), excluded)), "1 of 2 claims tested (1 excluded)");
});

t.test("one image does not reach a state for another", async (t) => {
  const campaign = campaignOf(reached(1, {}), missed);
  const runs = campaign.runs.map((run, at) => ({ ...run, image: `kv:${at}` }));
  t.match(alertsOf({ ...campaign, runs }, []), [
    { text: /in kv:1 tested the state/, isAlarm: true },
  ]);
});
