import { exitCodes, worstExitCode } from "../../../cli/terminal/exit-code.ts";
import { type Evidence, findingsOf, type PublishedBug } from "./published-bugs.ts";

export const stages = ["run", "explore", "campaign"] as const;
type Stage = (typeof stages)[number];

/** Runs a command on a system file, and returns its exit code. `onRun` gets each finished run, and returns true if that is enough. */
export type RunStage = (
  job: { readonly system: string; readonly stage: Stage | "try"; readonly seed: number },
  onRun: (run: Evidence, seconds: number) => boolean,
) => Promise<number>;

export type Plan = { readonly stages: readonly Stage[]; readonly seeds: readonly number[] };

/**
 * For each seed, runs the stages until one finds the bug. Each stage that found it runs once on the control.
 * The code is 1 if no seed found the bug, or if the control showed it.
 */
export async function measurePublished(
  bug: PublishedBug,
  plan: Plan,
  run: RunStage,
): Promise<{ lines: string[]; code: number }> {
  const { system = bug.name } = bug;
  const control = { ...bug, system: `${system}-control`, needsDamage: false };
  const lines = [`${bug.name}: ${bug.affected} (${bug.source})`];
  // This builds the images, so that no time includes a build.
  for (const name of [system, control.system]) {
    const start = (seed: number) => run({ system: name, stage: "try", seed }, () => false);
    // An old release sometimes fails to form its cluster.
    if ((await start(1)) !== 0 && (await start(2)) !== 0)
      return {
        lines: [...lines, `  not run: ${name} does not start`],
        code: exitCodes.environment,
      };
  }
  if (plan.stages.length === 0) return { lines: [`${bug.name}: ready`], code: exitCodes.valid };
  const found: [Stage, number][] = [];
  const misses: number[] = [];
  for (const seed of plan.seeds) {
    for (const stage of plan.stages) {
      const { isFound, code, text } = await attempt(bug, { stage, seed }, run);
      lines.push(`  seed ${seed}, ${text}`);
      if (isFound) {
        found.push([stage, seed]);
        break;
      }
      misses.push(code === exitCodes.valid ? exitCodes.invalid : code);
    }
  }
  lines.push(`  found with ${found.length} of ${plan.seeds.length} seeds`);
  const codes = found.length === 0 ? misses : [];
  for (const [stage, seed] of new Map(found)) {
    const { isFound, code, text } = await attempt(control, { stage, seed }, run);
    lines.push(`  control (${bug.control}), ${text}`);
    // Another finding may have ended the control before the bug could show.
    codes.push(isFound ? exitCodes.invalid : code === exitCodes.invalid ? exitCodes.vacuous : code);
  }
  return { lines, code: worstExitCode(codes) };
}

async function attempt(bug: PublishedBug, job: { stage: Stage; seed: number }, run: RunStage) {
  const times: number[] = [];
  const others = new Set<string>();
  const code = await run({ ...job, system: bug.system ?? bug.name }, (result, seconds) => {
    for (const { name, isBug } of findingsOf(result, bug)) {
      if (isBug) times.push(Math.round(seconds));
      else others.add(name);
    }
    return times.length > 0;
  });
  const isFound = times.length > 0;
  const verdict = Object.entries(exitCodes).find(([, one]) => one === code)?.[0] ?? code;
  const outcome = isFound ? `found after ${times[0]} s` : `not found (${verdict})`;
  const also = others.size === 0 ? "" : `; other findings: ${[...others].join(", ")}`;
  return { isFound, code, text: `${job.stage}: ${outcome}${also}` };
}
