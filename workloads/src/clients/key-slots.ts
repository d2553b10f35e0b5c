import { isServed } from "porcupine-ts/internal";
import type { Completion } from "../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { Workload } from "../workload.ts";
import { createKeyChooser, permilleOf } from "./key-chooser.ts";

/** A slot holds one key at a time, and rotation replaces it: `k3`, then `k3-1`, `k3-2` and so on. */
type Slot = {
  readonly index: number;
  /** The number of operations after which its key is replaced. */
  life: number;
  generation: number;
  operations: number;
  key: string;
};

export type KeySlotsOptions = Pick<Workload, "keys" | "operations"> & {
  /** Refused requests do not use up a key, so that the first reads after an outage examine the last writes before it. */
  readonly keepsKeysInOutages?: boolean | undefined;
};

function keyName(index: number, generation: number): string {
  return generation === 0 ? `k${index}` : `k${index}-${generation}`;
}

/** The `keyName` with which a name starts, and its slot. Some models add a suffix to the key that they were given. */
export function parseKey(name = ""): { readonly key: string | undefined; readonly index: number } {
  const [key, index] = /^k(\d+)(-\d+)?/.exec(name) ?? [];
  return { key, index: Number(index) };
}

const recentPerSlot = 8;
/** While other keys are served, a refused key must rotate, or the whole load would gather on unavailable keys. */
const outageRequestsMin = 10;
/** The lives of short-lived keys, in turn. A key must outlast its first write by a few operations, whatever the concurrency. */
const shortLives = [4, 8, 16, 24];
const shortLifeMean = 13;
/** Three transactions must meet on a key within its short life, which is rare if they have more keys to choose from. */
const shortCountMax = 5;
/** The two sets of keys take turns within this many operations. If they were mixed, fewer operations would conflict in each. */
const roundOps = 200;

/** The keys of a load. The long-lived slots come first, then the short-lived ones, and then the reserved one. */
export class KeySlots {
  /** Every key that has been used, in order. */
  readonly touched: string[] = [];
  readonly #options: KeySlotsOptions;
  readonly #longCount: number;
  readonly #slots: readonly Slot[];
  /** By the number of keys to choose from. */
  readonly #choosers: ReadonlyMap<number, Record<"long" | "short", () => number>>;
  readonly #shortOps: number;
  readonly #onRetired: (key: string) => void;
  #unserved = 0;
  #operations = 0;
  #isShortTurn = false;
  #reserved = 0;

  constructor(options: KeySlotsOptions, rng: Rng, onRetired: (key: string) => void) {
    const { keys, operations } = options;
    const { shortLived = "0%" } = keys;
    const counts = [...new Set(operations.map((operation) => operation.keys ?? keys.count))];
    this.#options = options;
    this.#onRetired = onRetired;
    this.#longCount = Math.max(...counts);
    this.#shortOps = Math.ceil((roundOps * permilleOf(shortLived)) / 1000);
    const shortCount = this.#shortOps > 0 ? Math.min(this.#longCount, shortCountMax) : 0;
    const choosersOf = (count: number) => ({
      long: createKeyChooser({ ...keys, count }, rng),
      short: createKeyChooser({ choose: "zipf", count: Math.min(count, shortCount || 1) }, rng),
    });
    this.#choosers = new Map(counts.map((count) => [count, choosersOf(count)]));
    this.#slots = Array.from({ length: this.#longCount + shortCount }, (_, index) => {
      const life = this.#lifeOf(index, 0);
      return { index, life, generation: 0, operations: 0, key: keyName(index, 0) };
    });
  }

  /** Decides which set the keys of the next operation come from. An outage would only add keys that nobody has written. */
  beginOperation(): void {
    const isDue = this.#operations++ % roundOps >= roundOps - this.#shortOps;
    this.#isShortTurn = isDue && this.#unserved < outageRequestsMin;
  }

  readonly draw = (operation: OperationSpec): string => {
    const choosers = this.#choosers.get(operation.keys ?? this.#options.keys.count);
    const index = this.#isShortTurn
      ? this.#longCount + (choosers?.short() ?? 0)
      : (choosers?.long() ?? 0);
    const slot = this.#slots[index] as Slot;
    if (slot.operations >= slot.life) this.#rotate(slot);
    if (slot.operations === 0) this.touched.push(slot.key);
    slot.operations += 1;
    return slot.key;
  };

  /** One of the keys that were used last, which may have been replaced. */
  drawRecent(rng: Rng): string | undefined {
    // The short-lived keys must not push the others out sooner.
    const { rotateAfterOps = shortLifeMean } = this.#options.keys;
    const shortPerLong = Math.ceil((this.#shortOps * rotateAfterOps) / (roundOps * shortLifeMean));
    const count = recentPerSlot * this.#longCount * (1 + shortPerLong);
    const recent = this.touched.slice(-count);
    return recent.length === 0 ? undefined : rng.pick(recent);
  }

  /** The used keys, without the short-lived ones that have been replaced. Those are by far the most. */
  mainKeys(): string[] {
    return this.touched.filter((key) => parseKey(key).index < this.#longCount || this.#slotOf(key));
  }

  /** A new key that `draw` never chooses. */
  reserve(): string {
    const key = keyName(this.#slots.length, this.#reserved++);
    this.touched.push(key);
    return key;
  }

  isReserved(key: string | undefined): boolean {
    return this.#reserved > 0 && parseKey(key).index === this.#slots.length;
  }

  /** Counts an operation on an object that `draw` did not choose. Returns its key, if it has one. */
  count(object: string): string | undefined {
    const slot = this.#slotOf(object);
    if (slot !== undefined) slot.operations += 1;
    return parseKey(object).key;
  }

  /** During an outage, takes back the use by a refused request, unless the key is already due for replacement. */
  observe(key: string | undefined, completion: Completion): void {
    this.#unserved = isServed(completion) ? 0 : this.#unserved + 1;
    if (completion.type !== "fail" || this.#unserved < outageRequestsMin) return;
    const slot = this.#options.keepsKeysInOutages ? this.#slotOf(key) : undefined;
    // The first slot keeps rotating, in case only the current keys are unavailable.
    if (slot === undefined || slot.key !== key || slot.index === 0) return;
    if (slot.operations > 1 && slot.operations < slot.life && Number.isFinite(slot.life))
      slot.operations -= 1;
  }

  /** Replaces these keys at once. */
  replace(isChosen: (key: string) => boolean): void {
    for (const slot of this.#slots) if (isChosen(slot.key)) this.#rotate(slot);
  }

  replaceKeysOf(objects: readonly string[]): void {
    this.replace((key) => objects.some((object) => parseKey(object).key === key));
  }

  /** Replaces each used key before its next use, if the keys rotate. */
  renew(): void {
    for (const slot of this.#slots)
      if (slot.operations > 0 && Number.isFinite(slot.life)) slot.operations = slot.life;
  }

  /** Undefined if the object's key has been replaced. */
  #slotOf(object: string | undefined): Slot | undefined {
    const { key, index } = parseKey(object);
    const slot = this.#slots[index];
    return slot?.key === key ? slot : undefined;
  }

  #lifeOf(index: number, generation: number): number {
    const { rotateAfterOps = Infinity } = this.#options.keys;
    if (index < this.#longCount) return rotateAfterOps;
    return Math.min(rotateAfterOps, Number(shortLives[(index + generation) % shortLives.length]));
  }

  #rotate(slot: Slot): void {
    this.#onRetired(slot.key);
    slot.generation += 1;
    slot.operations = 0;
    slot.key = keyName(slot.index, slot.generation);
    slot.life = this.#lifeOf(slot.index, slot.generation);
  }
}
