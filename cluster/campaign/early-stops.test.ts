import { join } from "node:path";
import t from "tap";
import type { CampaignResult, CampaignRun } from "../../reports/campaign/campaign.ts";
import { summaryOf } from "../../reports/campaign/campaign-summary.ts";
import type { RunDigest } from "../../reports/campaign/files/digest.ts";
import type { Symptom } from "../../reports/campaign/findings/name-finding.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";
import { readCampaign } from "../cli/read-campaign.ts";
import { processDriver } from "../drivers/process/process-driver.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { cellNameOf } from "./campaign-records.ts";
import { earlyStops } from "./early-stops.ts";
import { planCell } from "./plan-campaign.ts";

const file = join(projectRoot, "workloads/systems/redis/c.yaml");
const text = "{ name: c, workloads: [system.yaml], schedules: [own, crashes], seeds: [1] }";
const { campaign, registries } = await readCampaign({ file, text }, await loadRegistries(), {});
const [cell, withCrashes] = campaign.runs as [Cell, Cell];
const empty: CampaignResult = { whitewater: 1, name: "c", startedAt: "", durationMs: 0, runs: [] };

function runWith(...symptoms: Symptom[]): CampaignRun {
  const digest = { symptoms, provenance: {} } as Partial<RunDigest> as RunDigest;
  const figures = { seed: 1, durationMs: 1, operations: { ok: 1, fail: 0, info: 0 } };
  return {
    ...cellNameOf(cell),
    ...figures,
    verdict: "invalid",
    sentence: "",
    runDir: null,
    digest,
  };
}

function stopsAfter(known: Partial<CampaignResult>, runs: CampaignRun[] = [], canary: Cell[] = []) {
  const earlierCampaigns = [summaryOf({ ...empty, runs }, "")];
  const canaries = [{ name: "weak", runs: canary }];
  return earlyStops({ canaries }, { result: () => ({ ...empty, ...known }), earlierCampaigns });
}

const lost = runWith({ checker: "linearizable", class: "lost-write", rule: null });
const crashed = runWith({ checker: "exits", class: "gave-up", rule: null });

t.test("only the first of two parallel runs stops for a new finding", async (t) => {
  const stopFor = stopsAfter({ runs: [crashed, { ...lost, subject: "redis-2" }] });
  const [first, second] = [stopFor(cell), stopFor(cell)];

  t.same([first?.(), second?.(), stopFor(cell)], [true, false, undefined]);
});

t.test("an anomaly that may be a known finding stops only a canary", async (t) => {
  const unconfirmed = { ...runWith(), verdict: "unknown", stoppedEarly: true } as const;
  const formerName = "redis, contradiction between clients, old answers";

  t.notOk(stopsAfter({ runs: [lost] })(cell), "before a resume");
  t.notOk(stopsAfter({ runs: [unconfirmed] })(cell), "an unconfirmed stop");
  t.notOk(stopsAfter({}, [lost])(cell), "an earlier campaign");
  t.notOk(stopsAfter({ notes: { "redis, lost write": "fixed" } })(cell), "a note");
  t.notOk(stopsAfter({ baseline: { [formerName]: "known" } })(cell), "a baseline");
  t.ok(stopsAfter({}, [lost], [cell])(cell)?.());
});

t.test("only the default faults stop early, and not with --keep-going", async (t) => {
  const driver = { ...processDriver(), supports: () => true };
  const plan = (one: Cell, keepGoing: boolean) =>
    planCell(one, { registries, driver, flags: { keepGoing, skipUnsupported: true } });

  t.ok(plan(cell, false).shouldStop);
  t.notOk(plan(withCrashes, false).shouldStop);
  t.notOk(plan(cell, true).shouldStop);
  t.match(plan(cell, true).repeat, "--keep-going");
});
