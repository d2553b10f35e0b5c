// A stand-in is a mock of an outside service, such as a payment provider. Its ledger counts the effects of each route by value,
// such as the charges of each order. An effect is owed if an acknowledged call declares it.
import type { Op } from "porcupine-ts";
import { messageOf } from "porcupine-ts/internal";
import type { CallControl } from "../../../../cluster/interfaces/control.ts";
import {
  type EffectRoute,
  effectName,
  type Ledger,
} from "../../../../cluster/interfaces/stand-ins.ts";
import { plainText } from "../../../../cluster/interfaces/utilities/plain-text.ts";
import { type Routine, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import type { EffectsRecord } from "../run-lines.ts";
import type { WriteEvidence } from "./lost-sessions.ts";

/** The calls that declare one value. The copies of an idempotent call count as one `acknowledged` call. */
type Declared = { readonly calls: number[]; readonly acknowledged: Map<number | Op, Op> };
type Followed = EffectRoute & { readonly declared: Map<string, Declared>; problem?: string };
type ReadLedger = NonNullable<CallControl["readLedger"]>;

/** They keep a line of the history short. */
const [examplesMax, callsMax, charsMax] = [500, 10, 200];

/** Compares what the stand-ins did with the `effects` that the calls of a run declare. */
export class Effects {
  readonly #routes: readonly Followed[];
  readonly #readLedger: ReadLedger;
  /** By stand-in, as of the last `read`. */
  readonly #ledgers = new Map<string, Ledger>();
  readonly #pending = new Map<Op["process"], Op>();

  constructor(routes: readonly EffectRoute[], readLedger: ReadLedger) {
    this.#routes = routes.map((route) => ({ ...route, declared: new Map() }));
    this.#readLedger = readLedger;
  }

  /** Takes each line of the history. */
  push(op: Op): void {
    const invocation = this.#pending.get(op.process);
    this.#pending.delete(op.process);
    if (op.type === "invoke") this.#pending.set(op.process, op);
    else if (invocation !== undefined)
      for (const route of this.#routes) note(route, invocation, op);
  }

  *read(): Routine<EffectsRecord[]> {
    const records: EffectsRecord[] = [];
    for (const standIn of new Set(this.#routes.map((route) => route.standIn))) {
      const ledger = yield* this.#ledgerOf(standIn);
      this.#ledgers.set(standIn, ledger);
      const own = this.#routes.filter((route) => route.standIn === standIn);
      records.push(...own.map((route) => compare(route, ledger)));
    }
    return records;
  }

  #ledgerOf(standIn: string): Routine<Ledger> {
    return resultOf<Ledger>((done) =>
      this.#readLedger(standIn, (error, read) =>
        done(error ? { effects: {}, problem: `it did not respond: ${error.message}` } : read),
      ),
    );
  }

  /** For each route, as of the last `read`. */
  evidence(): WriteEvidence[] {
    return this.#routes.map(({ name, standIn, declared }) => {
      const counts = new Map(this.#ledgers.get(standIn)?.effects[name]);
      const all = [...declared];
      const read = () => this.#ledgerOf(standIn);
      return {
        missing: all.flatMap(([value, { calls }]) => (counts.has(value) ? [] : calls)),
        applied: all.flatMap(([value, { calls }]) =>
          counts.has(value) && calls.length === 1 ? calls : [],
        ),
        *shows(index) {
          const { effects, problem } = yield* read();
          if (problem !== undefined) return null;
          return (effects[name] ?? []).some(([value]) =>
            declared.get(value)?.calls.includes(index),
          );
        },
      };
    });
  }

  /** The records of the last `read`, given the calls that a lost session may explain. */
  withUndecided(calls: ReadonlySet<number>): EffectsRecord[] {
    return this.#routes.map((route) =>
      compare(route, this.#ledgers.get(route.standIn) as Ledger, calls),
    );
  }
}

/** The number of effects that are still owed. */
export function countMissing(records: readonly EffectsRecord[] = []): number {
  return records.reduce((sum, { problem, missing }) => sum + (problem ? 0 : missing.total), 0);
}

/** Undefined if no route has anything to check. */
export function followEffects(
  all: readonly EffectRoute[] = [],
  calls?: CallControl,
): Effects | undefined {
  const routes = all.filter((one) => one.declaredBy.size > 0 || !(one.mayRepeat || one.isUnnamed));
  return routes.length > 0 && calls?.readLedger ? new Effects(routes, calls.readLedger) : undefined;
}

function note(route: Followed, invocation: Op, { type, value: result }: Op): void {
  const template = route.declaredBy.get(invocation.f);
  if (template === undefined) return;
  try {
    const value = effectName(template({ ...invocation, result }));
    if (value === null) return;
    const declared: Declared = route.declared.get(value) ?? { calls: [], acknowledged: new Map() };
    route.declared.set(value, declared);
    // A finding shows the first call, which should be an acknowledged one.
    declared.calls[type === "ok" ? "unshift" : "push"](invocation.index);
    if (type === "ok") declared.acknowledged.set(invocation.callId ?? invocation, invocation);
  } catch (error) {
    // Any other call has no result for the template.
    if (type === "ok")
      route.problem ??= `\`effects\` of ${invocation.f} failed: ${messageOf(error)}`;
  }
}

function compare(route: Followed, ledger: Ledger, undecided?: ReadonlySet<number>): EffectsRecord {
  const { name, standIn, isAtMostOnce, mayRepeat, declared, problem = ledger.problem } = route;
  const counts = new Map(ledger.effects[name]);
  const countOf = (value: string): number => counts.get(value) ?? 0;
  const owedOf = (value: string): number => declared.get(value)?.acknowledged.size ?? 0;
  const shown = (text: string): string => plainText(text).slice(0, charsMax);
  const listed = (values: readonly string[]) => ({
    total: values.length,
    examples: values.slice(0, examplesMax).map((value) => ({
      value: shown(value),
      count: countOf(value),
      calls: declared.get(value)?.calls.slice(0, callsMax) ?? [],
    })),
  });
  const owed = [...declared.keys()].filter((value) => owedOf(value) > 0);
  const shared = owed.find((value) => owedOf(value) > 1);
  const missing = owed.filter((value) => countOf(value) === 0);
  const isDoubted = (value: string) =>
    declared.get(value)?.calls.some((one) => undecided?.has(one));
  const lost = missing.filter((value) => !isDoubted(value));
  const undecidedCalls = missing.filter(isDoubted).flatMap((one) => declared.get(one)?.calls ?? []);
  const isUndecided = lost.length === 0 && missing.length > 0;
  return {
    name,
    standIn,
    isAtMostOnce,
    values: counts.size,
    owed: owed.length,
    isDeclared: route.declaredBy.size > 0,
    repeated: listed([...counts.keys()].filter((value) => !mayRepeat && countOf(value) > 1)),
    missing: listed(isUndecided ? missing : lost),
    ...(!isUndecided && undecidedCalls.length > 0 && { undecidedCalls }),
    ...(isUndecided && { acceptsLostSession: true }),
    ...(shared !== undefined && { shared: shown(shared) }),
    ...(problem !== undefined && { problem: shown(problem) }),
  };
}
