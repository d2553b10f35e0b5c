import { createFigureReader } from "../../../reports/campaign/history-figures.ts";
import type { UnwrittenRun } from "../../run/run-request.ts";
import { checkSimulated, judgeSimulated } from "../check-simulated.ts";
import { drawSimulation, type SimPlan } from "../sim-plan.ts";
import { simulate } from "../simulate.ts";
import { figuresOf } from "./play-run.ts";

/** Simulates and checks one run once, without writing any files. Its seed reproduces the run when needed. */
export function playUnwritten(plan: SimPlan, seed: number): UnwrittenRun {
  const simulated = simulate(drawSimulation(plan, seed, { onProgress: null }));
  const judged = judgeSimulated(plan.workload, simulated, checkSimulated(plan, simulated));
  const reader = createFigureReader();
  for (const op of simulated.load.ops) reader.push(op);
  return {
    judged,
    nodes: simulated.load.nodes,
    ...figuresOf(simulated),
    figures: reader.figures(),
    turns: simulated.turns,
  };
}
