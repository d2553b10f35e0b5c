import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { openFailure } from "../campaign/diagnose/failure.ts";
import type { Driver } from "../interfaces/control.ts";
import { runCampaignCommand } from "./commands/testing/run-campaign-command.ts";
import { shrinkFinding } from "./shrink-finding.ts";

const campaign = "{ name: night, workloads: [quickstart], bugs: [M28], seeds: [56], shrink: 1h }";

t.test("a campaign shrinks its finding, and lists the faults that remain", async (t) => {
  const folder = t.testdir({ "night.yaml": campaign });

  const { code, stdout } = await runCampaignCommand(folder, "night.yaml", { out: "out" });

  t.equal(code, 1);
  t.match(stdout, /Shrunk +The test still fails with .*1 fault.* It always fails with seed \d+\./);
  t.match(
    stdout,
    /\n +1\. At [\d.]+ s \([\d.]+ s after the first request\), .*\n +out\S+workload\.yaml\n +Next steps .* bundle \S+shrunk\n/,
  );
  t.match(stdout, /Runs +1 of 1 run invalid/);
  t.ok(existsSync(join(folder, "out/runs/quickstart-raft-kv-own-M28-56/shrunk/report.html")));

  const run = join(folder, "out/runs/quickstart-raft-kv-own-M28-56");
  const { signal } = new AbortController();
  const driver = { name: "docker" } as Driver;
  const control = { drainSignal: signal, abortSignal: signal, onProgress: () => undefined };
  const { kind: name } = await openFailure(run);
  const again = () =>
    shrinkFinding(run, { ...control, driver, budgetMs: 1, isEarlier: true, finding: name });
  t.match(await again(), { isMinimal: true }, "a stored result is reused");
  rmSync(join(run, "shrink.json"));
  await t.rejects(again(), /ran on the sim driver/);
});
