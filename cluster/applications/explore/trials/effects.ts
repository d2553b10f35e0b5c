// What the stand-ins have recorded, as the reads of a snapshot.
// A stand-in is a mock of an outside service. Its ledger counts the effects of each route, such as the charges of each order.
import type { Observation } from "porcupine-ts/internal";
import { type Routine, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import type { EffectRoute, Ledger } from "../../../interfaces/stand-ins.ts";
import type { Snapshot } from "./responses.ts";
import type { TrialValues } from "./trial-values.ts";

type ReadLedger = (standIn: string, done: (error: Error | null, ledger: Ledger) => void) => void;

export class Effects {
  /** By stand-in: its first request that fits no route. A new boot starts an empty ledger. */
  readonly #misfits = new Map<string, string>();
  readonly #routes: readonly EffectRoute[];
  readonly #readLedger: ReadLedger | undefined;

  constructor(routes: readonly EffectRoute[], readLedger: ReadLedger | undefined) {
    this.#routes = routes.filter(({ mayRepeat, declaredBy }) => !mayRepeat || declaredBy.size > 0);
    this.#readLedger = readLedger;
  }

  /** Lists each effect once for each time that it happened, unless its route allows repeats. */
  *read(): Routine<Snapshot> {
    const snapshot: Snapshot = {};
    for (const route of this.#readLedger ? this.#routes : []) {
      const { isAtMostOnce, mayRepeat, isUnnamed, declaredBy } = route;
      const { counts, error, problem } = yield* this.#ledgerOf(route);
      const body = counts.flatMap(([value, count]) =>
        isUnnamed && value === "" ? [] : Array(mayRepeat ? 1 : count).fill(value),
      );
      // A request that did not fit had no effect. If only repeats count, it must not hide those of all other trials.
      const isUsable = !mayRepeat && declaredBy.size === 0 && body.length > 0;
      const why = error ?? (isUsable ? undefined : problem);
      const seen: Observation = {
        ...{ body, isStrict: true, promisedBy: [...declaredBy.keys()] },
        ...(!isAtMostOnce && !mayRepeat && { isCounted: true }),
        ...(isUnnamed && { isUnnamed }),
      };
      snapshot[readOf(route)] = why === undefined ? seen : { problem: why };
    }
    return snapshot;
  }

  /** Only its time shows which trial has caused an effect that has no unique value. */
  *countUnassigned(values: TrialValues): Routine<Snapshot> {
    const snapshot: Snapshot = {};
    for (const route of this.#routes.filter(({ mayRepeat }) => !mayRepeat && this.#readLedger)) {
      const { counts, error } = yield* this.#ledgerOf(route);
      const unmarked = counts.filter(([value]) => values.trialsIn(value).length === 0);
      const requests = unmarked.reduce((sum, [, count]) => sum + count, 0);
      if (!error && (route.isUnnamed || unmarked.length === counts.length))
        snapshot[readOf(route)] = { body: { requests } };
    }
    return snapshot;
  }

  /** Why the effects may be incomplete. */
  doubts(): string[] {
    return [...this.#misfits].map(
      ([standIn, problem]) =>
        `the stand-in ${standIn} may have missed effects, because ${problem}. Add or correct a route in \`standIns.${standIn}.routes\``,
    );
  }

  *#ledgerOf({ name, standIn }: EffectRoute) {
    const [error, ledger] = yield* resultOf<[Error | null, Ledger?]>((done) =>
      this.#readLedger?.(standIn, (...result) => done(result)),
    );
    const { effects = {}, problem } = ledger ?? {};
    if (problem && !this.#misfits.has(standIn)) this.#misfits.set(standIn, problem);
    return { counts: effects[name] ?? [], error: error?.message, problem };
  }
}

function readOf({ name, standIn }: EffectRoute): string {
  return `the ${name} effects at ${standIn}`;
}
