import { failedCheckers } from "../../../run/execute/sim-summary.ts";
import { explainRun } from "../../../run/verdict/explain/explain-run.ts";
import type { PlanBoot } from "./plan.ts";
import { evaluateVirtual, type Planted, runVirtually } from "./virtual-run.ts";

export type SearchSettings = {
  readonly budgetMs: number;
  readonly firstSeed: number;
};

/** Searches as a campaign does, until the first finding. Returns its simulated time and its checks, or null. */
export async function searchVirtually(
  planBoot: PlanBoot,
  planted: Planted,
  { budgetMs, firstSeed }: SearchSettings,
): Promise<{ readonly foundMs: number; readonly caughtBy: readonly string[] } | null> {
  for (let [spentMs, seed] = [0, firstSeed]; spentMs < budgetMs; seed++) {
    const plan = planBoot(seed);
    const run = runVirtually(plan, planted);
    const evaluation = await evaluateVirtual(plan, run);
    const { verdict, checks } = evaluation;
    spentMs += run.durationMs;
    if (planted.bug === null && verdict !== "valid") {
      const { sentence } = explainRun(evaluation, { durationMs: run.durationMs });
      console.log(
        `  seed ${seed}: ${verdict === "invalid" ? "FALSE ALARM" : verdict}: ${sentence}`,
      );
      if (verdict === "invalid") process.exitCode = 1;
    }
    if (planted.bug === null || verdict !== "invalid" || spentMs > budgetMs) continue;
    // A boot that fails without the bug proves nothing about it.
    const control = runVirtually(plan, { ...planted, bug: null });
    if ((await evaluateVirtual(plan, control)).verdict !== "invalid")
      return { foundMs: spentMs, caughtBy: failedCheckers(checks) };
    console.log(`  seed ${seed}: FALSE ALARM in the search for ${planted.bug.id}`);
    process.exitCode = 1;
  }
  return null;
}
