import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import { drainDefaultMs } from "../../interfaces/timeouts.ts";
import type { StagesOptions } from "../../run/lifecycle/stages/stages-options.ts";
import { holds } from "../../run/verdict/checks/check-commands.ts";
import { runAll } from "./drain.ts";

const pollMs = 300;

/**
 * Whether an application finishes background work again, while the load continues. A worker that has given up may still send
 * heartbeats, so its traffic does not show that. True if the system file declares no such work.
 */
export function* resumesWork(options: StagesOptions): Routine<boolean> {
  const { actors, clock, system, isOver } = options;
  const commands = system.commandChecks?.drained ?? [];
  const withinMs = Math.max(actors.recoveryMs, system.timeouts?.drainMs ?? drainDefaultMs);
  const endNs = clock.now() + (withinMs + (actors.suite?.roundMs ?? 0)) * 1e6;
  const checkNewCalls = actors.lookups?.watchNewCalls();
  const before = actors.effects && (yield* actors.effects.read());
  const counts = new Map<number, number>();
  const moving = new Set<number>();
  for (; clock.now() < endNs && !isOver(); yield* sleep(pollMs)) {
    for (const [at, record] of (yield* runAll(options, commands)).entries()) {
      const count = Number(record.output);
      // Only a count can show that a queue keeps growing.
      if (holds(record) || Number.isNaN(count) || count < (counts.get(at) ?? 0)) moving.add(at);
      counts.set(at, count);
    }
    if (moving.size < commands.length) continue;
    const routes = actors.effects && (yield* actors.effects.read());
    if (
      routes?.some(
        ({ missing, values }, at) => missing.total > 0 && values === before?.[at]?.values,
      )
    )
      continue;
    if (checkNewCalls === undefined || (yield* resultOf<boolean>(checkNewCalls))) return true;
  }
  return isOver();
}
