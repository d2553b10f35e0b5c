import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import t, { type Test } from "tap";
import { syntheticCampaign } from "../../testing/synthetic-campaign.ts";
import { campaignLogFile } from "./campaign-log.ts";
import { readEarlierCampaigns, rememberCampaigns } from "./read-campaign.ts";
import { readStatusFile } from "./read-status-file.ts";
import { openStatusFile } from "./status-file.ts";

/** Creates a store with a campaign on each of these days of November, and the folder for a new campaign. */
function storeWith(t: Test, days: readonly number[]) {
  const store = t.testdir({ tonight: {} });
  const write = (day: number, seeds: number) => {
    mkdirSync(join(store, `night-${day}`), { recursive: true });
    const campaign = syntheticCampaign({ startedAt: startOf(day), seeds });
    writeFileSync(join(store, `night-${day}`, "campaign.json"), JSON.stringify(campaign));
  };
  for (const day of days) write(day, 1);
  const tonight = join(store, "tonight");
  const nights = async () => {
    const earlier = await readEarlierCampaigns(tonight, { name: "nightly", startedAt: startOf(9) });
    return earlier.map(({ startedAt, base, counts }) => [
      Number(startedAt.slice(8, 10)),
      base,
      counts.valid,
    ]);
  };
  return { store, tonight, write, nights };
}

const startOf = (day: number): string => `2026-11-0${day}T01:00:00.000Z`;

t.test("the latest state of a campaign is remembered after its folder is deleted", async (t) => {
  const { store, tonight, write, nights } = storeWith(t, [2, 1]);
  const both = [
    [1, "../night-1/", 4],
    [2, "../night-2/", 4],
  ];
  t.same(await nights(), both, "also before anything was noted");
  await rememberCampaigns(tonight);
  await rememberCampaigns(tonight);
  t.equal(readFileSync(join(store, campaignLogFile), "utf8").trim().split("\n").length, 2);
  t.same(await nights(), both);

  rmSync(join(store, "night-1"), { recursive: true });
  write(2, 2);
  const changed = [
    [1, null, 4],
    [2, "../night-2/", 10],
  ];
  t.same(await nights(), changed, "one that went on is read again");
  await rememberCampaigns(tonight);
  t.same(await nights(), changed);
});

t.test("damaged lines are skipped, and a file from a later version is not modified", async (t) => {
  const { store, tonight, nights } = storeWith(t, [1]);
  await rememberCampaigns(tonight);
  const file = join(store, campaignLogFile);
  appendFileSync(file, `{"torn\nnull\n{"whitewater":1}\n`);
  t.equal((await nights()).length, 1);

  appendFileSync(file, `{"whitewater":2}\n`);
  const before = readFileSync(file, "utf8");
  await t.rejects(rememberCampaigns(tonight), { code: "E_NEWER_FORMAT", message: /newer version/ });
  t.equal(readFileSync(file, "utf8"), before);
  t.equal((await nights()).length, 1);
});

t.test("a campaign that is still running is no earlier campaign", async (t) => {
  const { store, nights } = storeWith(t, [1]);
  const of = { kind: "campaign", name: "nightly", total: 9 } as const;
  const status = openStatusFile(join(store, "night-1"), of, { done: 0, spentMs: 0 });
  while ((await readStatusFile(join(store, "night-1"))) === null) await setTimeout(10);

  t.same(await nights(), []);
  await status.close();
  t.equal((await nights()).length, 1);
});
