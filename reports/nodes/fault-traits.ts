import { declaredTraits } from "./declared-traits.ts";

/**
 * What reports know about a kind of fault. Each fault declares it (`FaultTraits` in `nemesis/fault.ts`), and `npm run schemas`
 * copies it to `declared-traits.ts`. The copy also serves the runs of earlier releases, which stored only the name.
 */
export type ReportedTraits = {
  readonly color?: string;
  readonly killsProcess?: true;
  readonly cutsPower?: true;
  readonly breaksDisk?: true;
  readonly erasesData?: true;
  /** Set if its targets crash later, when they reach a step of their protocol or a crash point. */
  readonly armsAt?: string;
  /** Set if it runs one of the system's admin commands. */
  readonly runsCommand?: true;
  readonly testsTimeouts?: true;
};

const byName = new Map(Object.entries<ReportedTraits>(declaredTraits));

/** Takes the name in a stored run. A custom fault declares nothing. */
export function traitsOf(kind: string): ReportedTraits {
  return byName.get(kind) ?? {};
}
