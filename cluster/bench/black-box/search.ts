import { bootLoadMsMin } from "../../../workloads/search/episodes/draw-boot.ts";
import { learn, noKnowledge } from "../../../workloads/search/episodes/knowledge.ts";
import { failedCheckers } from "../../run/execute/sim-summary.ts";
import { episodesOf } from "../../run/lifecycle/saved-episodes.ts";
import { explainRun } from "../../run/verdict/explain/explain-run.ts";
import type { PlanBoot } from "./plan.ts";
import { evaluateVirtual, type Planted, runVirtually } from "./virtual-run.ts";

/** What the search may use of its earlier boots. */
export const feedbacks = ["all", "lines", "novel", "none"] as const;

export type SearchSettings = {
  readonly budgetMs: number;
  readonly feedback: (typeof feedbacks)[number];
  readonly firstSeed: number;
};

/** Searches as a campaign does, until the first finding. Returns its simulated time and its checks, or null. */
export async function searchVirtually(
  planBoot: PlanBoot,
  planted: Planted,
  { budgetMs, feedback, firstSeed }: SearchSettings,
): Promise<{ readonly foundMs: number; readonly caughtBy: readonly string[] } | null> {
  let knowledge = noKnowledge;
  for (let [spentMs, seed] = [0, firstSeed]; spentMs < budgetMs; seed++) {
    const { lines, novel } = ["all", "lines", "novel"].includes(feedback) ? knowledge : noKnowledge;
    const used = {
      ...knowledge,
      lines: feedback === "novel" ? noKnowledge.lines : lines,
      novel: feedback === "lines" ? [] : novel,
    };
    const plan = planBoot(seed, { knowledge: used, loadMs: bootLoadMsMin });
    const run = runVirtually(plan, planted);
    const evaluation = await evaluateVirtual(plan, run);
    const { verdict, checks } = evaluation;
    spentMs += run.durationMs;
    knowledge = learn(knowledge, plan.workload.plots ?? [], episodesOf(evaluation.run));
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
