import t from "tap";
import type { CampaignRun } from "../../../reports/campaign/campaign.ts";
import { syntheticCampaign } from "../../../reports/testing/synthetic-campaign.ts";
import { announceCampaign } from "./announce-campaign.ts";
import { createOutput } from "./output.ts";

const sample = syntheticCampaign({ startedAt: "2026-12-01T12:00:00.000Z", seeds: 1 });
const usual = sample.runs[0] as Required<CampaignRun>;

function announce(json: boolean, ...runs: CampaignRun[]): string {
  let text = "";
  const stdout = { write: (more: string) => (text += more) };
  const output = createOutput({ json, quiet: false, stdout, stderr: { write: () => true } });
  const result = { ...sample, planned: [], runs };
  announceCampaign(output, "none", { result, earlier: [], codes: [] });
  return text;
}

t.test("the summary names an optional claim that no run tested", async (t) => {
  const words = { "fault/pause": { text: "pause faults", reason: "not chosen" } };
  const run = { ...usual, claims: { ids: { held: ["load"], optional: ["fault/pause"] }, words } };

  const text = announce(false, run);

  t.match(text, "Worth a look: the campaign passed, but 1 optional claim was never tested.");
  t.match(text, /Note +No run tested: pause faults in raft-kv \(not chosen\)\./);
  t.match(text, /Claims +1 of 2 claims tested/);
  t.match(JSON.parse(announce(true, run)).claims, [
    { subject: "raft-kv", id: "load", runs: { held: 1 } },
    { id: "fault/pause", runs: { optional: 1 }, reasons: { optional: "not chosen" } },
  ]);
});

t.test("--json lists the assertions that no run of their system tested", async (t) => {
  const named = (message: string) => ({ kind: "sometimes", message, location: "" }) as const;
  const runOf = (subject: string, tested: string[], open: string[]): CampaignRun => {
    const untested = open.map((id) => ({ id, ...named(id) }));
    return { ...usual, subject, digest: { ...usual.digest, assertions: { tested, untested } } };
  };
  const runs = [
    runOf("a", [], ["retry", "split"]),
    runOf("a", ["retry"], []),
    runOf("b", ["split"], []),
  ];

  t.same(JSON.parse(announce(true, ...runs)).assertions, [
    { subject: "a", runs: 2, total: 2, untested: [named("split")] },
    { subject: "b", runs: 1, total: 1, untested: [] },
  ]);
});
