import type { StagesOptions } from "./stages-options.ts";

export type Deadline = {
  /** The share of the limit that has been used. */
  used(): number;
  isDue(): boolean;
};

/** A limit that does not count the time in which the machine stalls. It is due after twice its length at the latest. */
export function startDeadline(
  { clock, stalledMs = () => 0 }: Pick<StagesOptions, "clock" | "stalledMs">,
  limitMs: number,
): Deadline {
  const [startNs, beforeMs] = [clock.now(), stalledMs()];
  const passedMs = (): number => (clock.now() - startNs) / 1e6;
  const used = (): number => (passedMs() - stalledMs() + beforeMs) / limitMs;
  return { used, isDue: () => used() >= 1 || passedMs() >= 2 * limitMs };
}

/** Why a missed deadline is not the system's fault. */
export function stallExcuse({ used }: Deadline): string | undefined {
  return used() < 1 ? "this machine stalled during that time" : undefined;
}
