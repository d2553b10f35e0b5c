import type { Clock } from "../../cluster/interfaces/node-env.ts";
import { type Effect, suspendsService } from "../effect.ts";
import type { Fault, Instance } from "../fault.ts";
import { disturbs, isHidden } from "../probes/visible-part.ts";

// How long the heal of a fault and its verification may take, and when other faults restart that time limit.

/** How long an effect may take to go away after its heal. */
const outliveMs = 20_000;
/** The same limit for nodes that were down. They restart under load, and may have to catch up before they respond. */
const restartDefaultMs = 60_000;
/** How long to wait for a node with damaged files, which may refuse to start. */
const damagedRestartMs = 5000;

/** The time limit of a heal, or of its verification. `restartMs` is the `timeouts.restart` of a system file. */
export function healLimitMs(
  { down, damaged, joined, paused }: Effect,
  {
    isVerifying,
    restartMs,
  }: { readonly isVerifying: boolean; readonly restartMs: number | undefined },
  { timeoutScale = 1 }: Clock,
): number {
  if (damaged !== undefined && isVerifying) return damagedRestartMs * timeoutScale;
  // A primary that was replaced during its pause may restart itself as a replica.
  if (paused !== undefined && isVerifying)
    return Math.max(restartMs ?? 0, outliveMs * timeoutScale);
  if (down === undefined && (joined === undefined || isVerifying)) return outliveMs * timeoutScale;
  return restartMs ?? restartDefaultMs * timeoutScale;
}

/** The clause that names the key to raise after a heal timed out. Empty if no key sets that limit. */
export function missedLimit(effect: Effect, restartMs: number | undefined, clock: Clock): string {
  if (restartMs === undefined) return "";
  if (effect.down)
    return `; not ready within timeouts.restart (${restartMs / 1000}s) after the restart`;
  if (!effect.paused) return "";
  const limitMs = healLimitMs(effect, { isVerifying: true, restartMs }, clock);
  return `; no response within ${limitMs / 1000}s after the pause (a longer timeouts.restart raises this limit)`;
}

export type OtherHeals = {
  /** The healed instances whose nodes do not respond yet. */
  readonly restarting: () => readonly Instance[];
  /** The instances whose last attempt to heal returned an error. */
  readonly failing: () => readonly Instance[];
};

type Heal = OtherHeals & {
  readonly fault: Fault;
  readonly instance: Instance;
  readonly others: () => readonly Instance[];
};

/** Whether other faults may leave no leader, no node to probe or run a command in, or no way to catch up. */
export function isHealBlocked(heal: Heal, isVerifying: boolean): boolean {
  const { fault, instance, others, restarting, failing } = heal;
  const { down, paused } = instance.effect;
  // Heals that wait for each other never end. So only restarts are waited for, and only by faults that cannot block them.
  const awaitsRestarts = !down && (isVerifying || !paused);
  const awaited = others().filter(
    (other) => !failing().includes(other) || (awaitsRestarts && other.effect.down),
  );
  return (
    (down && awaited.some(({ effect }) => suspendsService(effect))) ||
    (awaitsRestarts && isHidden(instance, restarting())) ||
    (fault.needs === "orders" && awaited.some(disturbs)) ||
    (fault.needs === "exec" && isHidden(instance, awaited))
  );
}
