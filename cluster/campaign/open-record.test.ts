import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { syntheticCampaign } from "../../reports/testing/synthetic-campaign.ts";
import type { FolderCampaign } from "./fresh-seeds.ts";
import { openRecord } from "./open-record.ts";

t.test("the reports of a search show a boot as soon as it has ended", async (t) => {
  const folder = join(t.testdir({ night: {} }), "night");
  const [run] = syntheticCampaign({ startedAt: "2026-11-01T01:00:00.000Z", seeds: 1 }).runs;
  const campaign = { name: "night", runs: [] } as unknown as FolderCampaign;
  const record = await openRecord(folder, campaign, { before: null, notes: {}, onError: t.error });

  await record.setSearches([]);
  await record.add(run as CampaignRun);

  t.equal(JSON.parse(readFileSync(join(folder, "campaign.json"), "utf8")).runs.length, 1);
  await record.close();
});
