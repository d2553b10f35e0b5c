import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import t, { type Test } from "tap";
import type { CampaignRun } from "../../reports/campaign/campaign.ts";
import { readCampaign } from "../cli/read-campaign.ts";
import { dockerDriver } from "../drivers/docker/docker-driver.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { skippedRun } from "./campaign-records.ts";
import { runCampaign } from "./run-campaign.ts";

const text =
  "{ system: store, image: none, port: 80, client: none, model: register, operations: [read, write] }";
const file = join(t.testdir({ "system.yaml": text }), "system.yaml");
const { campaign, registries } = await readCampaign({ file, text }, await loadRegistries(), {
  overrides: { seeds: { count: 3 } },
});
const starved = { verdict: "unknown", overload: true, digest: { checks: [] } } as const;

/** Searches for ten minutes on a machine with room for two boots. `boot` says how each one ends. */
async function search(t: Test, boot: (seed: number) => Promise<object>) {
  const { signal } = new AbortController();
  const ignore = (): void => undefined;
  const { result } = await runCampaign({
    ...{ campaign, registries, folder: t.testdir({ runs: {} }), before: null, notes: {} },
    ...{ driver: dockerDriver(), flags: {}, jobs: 1, budgetMs: 600_000 },
    ...{ drainSignal: signal, abortSignal: signal, onNote: ignore, onProgress: ignore },
    onError: (error) => t.error(error),
    pacer: { jobs: 2, hasRoom: () => true, run: (execute) => execute({}) },
    async runApart(_, cell) {
      const { skipped: _reason, ...run } = skippedRun(cell, "docker", "");
      return { run: { ...run, verdict: "valid", ...(await boot(cell.seed)) } as CampaignRun };
    },
  });
  return result.runs;
}

t.test("no boot starts just before the budget ends, and none counts as missed", async (t) => {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const runs = await search(t, async (seed) => {
    if (seed === 2) nowMs = 590_000;
    return {};
  });

  t.same(runs.map(({ seed }) => seed).sort(), [1, 2]);
});

t.test("a starved boot is repeated beside the others, and only then alone", async (t) => {
  const attempts: number[] = [];
  let running = 0;
  let release = (): void => undefined;
  const runs = await search(t, async (seed) => {
    running++;
    await (seed === 2 ? new Promise<void>((resolve) => (release = resolve)) : setImmediate());
    if (seed === 1 && attempts.push(running) === 2) release();
    running--;
    return seed === 1 && attempts.length < 3 ? starved : {};
  });

  t.same(attempts, [2, 2, 1]);
  t.match(
    runs.find(({ seed }) => seed === 1),
    { verdict: /^valid$/, missedLimitBefore: true },
  );
});
