import type { Access } from "./register.ts";
import type { Choice } from "./sources.ts";

// If several writes to a register have the same value, a read of it has several explanations. This search picks one for each such
// read, and stores it in `access.shown`. A choice is open while that is null. `holds` tests the guarantee being checked.

/**
 * Chooses an explanation for each operation so that `holds` is true. `holds` must ignore open choices, so that making a choice
 * can only turn it false. If no combination works, the search leaves a few choices made with which `holds` is false.
 *
 * Most choices are independent, so they are made greedily and in bulk. A choice at which that fails joins a core, which is
 * searched exhaustively before the next attempt. The time is exponential only in the size of the core.
 */
export function chooseSources(choices: readonly Choice[], holds: () => boolean): void {
  const preferred = new Map<Access, readonly Access[]>();
  const core: Choice[] = [];
  // The condition of a write with an unknown outcome matters only once another choice shows that write.
  let rest = choices.toSorted((a, b) => a.access.end - b.access.end);
  while (searchCore(0)) {
    const stuck = extend(rest);
    if (stuck === undefined) return;
    core.unshift(stuck);
    rest = rest.filter((choice) => choice !== stuck);
    for (const { access } of choices) access.shown = null;
  }
  core.forEach(guess);

  function guess({ access, explanations }: Choice): void {
    const [first = []] = preferred.has(access) ? [preferred.get(access)] : explanations();
    access.shown = first;
    preferred.set(access, first);
  }

  function tryEach({ access, explanations }: Choice, works: () => boolean): boolean {
    for (const shown of explanations()) {
      access.shown = shown;
      if (!works()) continue;
      preferred.set(access, shown);
      return true;
    }
    access.shown = null;
    return false;
  }

  function searchCore(depth: number): boolean {
    const choice = core[depth];
    return choice === undefined || tryEach(choice, () => holds() && searchCore(depth + 1));
  }

  /** Makes these choices, and returns the first for which nothing works. */
  function extend(some: readonly Choice[]): Choice | undefined {
    some.forEach(guess);
    if (holds()) return undefined;
    if (some.length <= 1) return some.find((choice) => !tryEach(choice, holds));
    for (const { access } of some) access.shown = null;
    const half = some.length >> 1;
    return extend(some.slice(0, half)) ?? extend(some.slice(half));
  }
}
