import { canonicalJson } from "../base/json.ts";
import type { RegisterWords } from "../contracts/explain-register.ts";
import type { Operation } from "../history/operation.ts";

// A core is a few operations that are not linearizable. `relaxed` also has the other writes, which may have taken effect or not.

export type Values = Pick<RegisterWords, "valueSet" | "valueSeen">;

/** A value that an order needs but no remaining operation can set. */
export type Lack = {
  /** All `supply` setters of this value that were called in time are used up. Null means any value but `cas`. */
  readonly value: string | null;
  readonly supply: number;
  /** One use of the value by a cas from it, such as `1 to 4`. */
  readonly cas: string | null;
};

/** Equivalent operations outside the core: writes of one value, or cas operations to it. */
type Setters = {
  readonly value: string;
  /** What a cas has to find. */
  readonly from: string | null;
  /** In order. */
  readonly calls: readonly number[];
};

/** The current value, and how many setters of each kind have been used. */
type Point = { readonly value: string; readonly used: readonly number[] };

const nodesMax = 20_000;
/** The limit on array elements read or copied. A few dozen cas operations can form millions of chains. */
const workMax = 2_000_000;
/** The limit on the length of one chain, which is followed recursively. */
const linksMax = 2_000;

/**
 * Follows every order of a register's core that respects real time until it needs a value that no remaining operation can set.
 * Each operation outside the core is used once, when its value is needed; using it earlier never helps.
 */
export class SupplyOrders {
  readonly #core: readonly Operation[];
  readonly #words: Values;
  readonly #setters: readonly Setters[];
  /** Positions in `#setters`. */
  readonly #kindsByValue: ReadonlyMap<string | undefined, readonly number[]>;
  readonly #lacks: Lack[] = [];
  readonly #seen = new Set<string>();
  #work = 0;

  constructor(core: readonly Operation[], relaxed: readonly Operation[], words: Values) {
    this.#core = core;
    this.#words = words;
    const indexes = new Set(core.map(({ index }) => index));
    const kinds = new Map<string, { value: string; from: string | null; calls: number[] }>();
    for (const operation of relaxed) {
      const set = words.valueSet(operation);
      if (set === undefined || indexes.has(operation.index)) continue;
      const value = canonicalJson(set);
      const from = casFrom(operation, words);
      if (from === value) continue;
      const name = JSON.stringify([from, value]);
      const kind = kinds.get(name) ?? { value, from, calls: [] };
      kind.calls.push(operation.call);
      kinds.set(name, kind);
    }
    this.#setters = [...kinds.values()];
    this.#kindsByValue = Map.groupBy(
      [...this.#setters.keys()],
      (kind) => this.#setters[kind]?.value,
    );
  }

  /** At least one lack per order; null if some order lacks nothing, or if there are too many. */
  lacks(): readonly Lack[] | null {
    const start = { value: "null", used: this.#setters.map(() => 0) };
    return this.#visit(this.#core, start) && this.#work <= workMax ? this.#lacks : null;
  }

  #visit(left: readonly Operation[], point: Point): boolean {
    this.#work += left.length + point.used.length;
    if (left.length === 0 || this.#work > workMax || this.#seen.size > nodesMax) return false;
    const name = `${left.map(({ index }) => index)} ${point.used} ${point.value}`;
    if (this.#seen.has(name)) return true;
    this.#seen.add(name);
    const end = Math.min(...left.map((operation) => operation.return));
    return left
      .filter(({ call }) => call < end)
      .every((operation) => {
        const rest = left.filter((other) => other !== operation);
        const set = operation.outcome === "ok" ? this.#words.valueSet(operation) : undefined;
        return this.#prepare(operation, point, end).every(({ value, used }) =>
          this.#visit(rest, { value: set === undefined ? value : canonicalJson(set), used }),
        );
      });
  }

  /** All ways to reach a point at which the operation is possible. */
  #prepare(operation: Operation, point: Point, end: number): Point[] {
    const foundNoKey = operation.f === "cas" && operation.error === "ErrNoKey";
    const seen = foundNoKey ? null : this.#words.valueSeen(operation);
    if (seen !== undefined) return this.#reach(canonicalJson(seen), point, end);
    const avoided = operation.outcome === "refused" ? casFrom(operation, this.#words) : null;
    if (avoided !== point.value) return [point];
    // A value whose setters were all called later is no alternative, and must not be reported as lacking.
    const inTime = this.#setters.filter(({ calls }) => calls.some((call) => call < end));
    const others = [...new Set(inTime.map(({ value }) => value))];
    const known = this.#lacks.length;
    const ways = others
      .filter((value) => value !== avoided)
      .flatMap((value) => this.#reach(value, point, end));
    if (ways.length === 0) {
      this.#lacks.length = known;
      this.#lacks.push({ value: null, supply: 0, cas: avoided });
    }
    return ways;
  }

  /** All ways to reach a value. Records any lack. Both are incomplete once `#work` exceeds its limit. */
  #reach(goal: string, point: Point, end: number): Point[] {
    if (this.#work > workMax) return [];
    const ways: Point[] = [];
    const used = [...point.used];
    // A write needs no value, so its target is null.
    const seek = (target: string | null, links: number): void => {
      if (links > linksMax) this.#work = Infinity;
      if (this.#work > workMax) return;
      if (target === null || target === point.value) {
        this.#work += used.length;
        ways.push({ value: goal, used: [...used] });
        return;
      }
      let isAnyLeft = false;
      let supply = 0;
      for (const kind of this.#kindsByValue.get(target) ?? []) {
        const { from, calls } = this.#setters[kind] as Setters;
        this.#work += calls.length;
        const inTime = calls.filter((call) => call < end).length;
        supply += inTime;
        const count = used[kind] ?? 0;
        if (count >= inTime) continue;
        isAnyLeft = true;
        used[kind] = count + 1;
        seek(from, links + 1);
        used[kind] = count;
      }
      if (isAnyLeft) return;
      this.#work += used.length;
      this.#lacks.push({ value: target, supply, cas: this.#casUsed(target, used) });
    };
    seek(goal, 0);
    return ways;
  }

  /** A cas from the value that was used. */
  #casUsed(target: string, used: readonly number[]): string | null {
    const kind = this.#setters.find(({ from }, place) => from === target && (used[place] ?? 0) > 0);
    return kind === undefined ? null : `${kind.from} to ${kind.value}`;
  }
}

/** The value that a cas of any outcome compares with; null for other operations. */
export function casFrom(operation: Operation, { valueSeen }: Values): string | null {
  if (operation.f !== "cas") return null;
  const from = valueSeen({ ...operation, outcome: "ok" });
  return from === undefined ? null : canonicalJson(from);
}
