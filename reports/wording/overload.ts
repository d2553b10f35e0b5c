import type { CpuShortage, RunResult } from "../result.ts";
import { formatCount } from "./describe.ts";

const overloadAdvice = "Stop other programs, use fewer nodes or jobs, or move to a larger machine";

/** `CPU pressure 98%, timer lag 240 ms`. */
export function shortageFigures(shortage: CpuShortage): string {
  const { pressurePercent, stealPercent, lagMs, stalledPercent } = shortage;
  const figures = [
    pressurePercent !== undefined && `CPU pressure ${pressurePercent}%`,
    stealPercent > 0 && `steal time ${stealPercent}%`,
    `timer lag ${formatCount(lagMs)} ms`,
    stalledPercent > 0 && `stalled ${stalledPercent}% of the time`,
  ];
  return figures.filter(Boolean).join(", ");
}

export function overloadSentence(shortage: CpuShortage): string {
  return `The machine was overloaded (${shortageFigures(shortage)}).`;
}

/** What a reader must know before all other reasons for a missing verdict. Empty if overload does not explain it. */
export function overloadFirst({ overload }: Pick<RunResult, "overload">): string[] {
  return overload?.isCause ? [`${overloadSentence(overload)} ${overloadAdvice}.`] : [];
}
