import { isServed } from "porcupine-ts";
import type { Completion } from "../../cluster/interfaces/subject.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { Workload } from "../workload.ts";
import { createKeyChooser } from "./key-chooser.ts";

/** A slot holds one key at a time, and rotation replaces it: `k3`, then `k3-1`, `k3-2` and so on. */
type Slot = { generation: number; operations: number; key: string };

function keyName(index: number, generation: number): string {
  return generation === 0 ? `k${index}` : `k${index}-${generation}`;
}

/** The `keyName` with which a name starts, and its slot. Some models add a suffix to the key that they were given. */
function parseKey(name = ""): { readonly key: string | undefined; readonly index: number } {
  const [key, index] = /^k(\d+)(-\d+)?/.exec(name) ?? [];
  return { key, index: Number(index) };
}

const recentPerSlot = 8;
/** While other keys are served, a refused key must rotate, or the whole load would gather on unavailable keys. */
const outageRequestsMin = 10;

/** The keys of a load. */
export class KeySlots {
  /** Every key that has been used, in order. */
  readonly touched: string[] = [];
  readonly #keys: Workload["keys"];
  readonly #slots: readonly Slot[];
  readonly #choosers: ReadonlyMap<number, () => number>;
  readonly #onRetired: (key: string) => void;
  #unserved = 0;

  constructor(
    { keys, operations }: Pick<Workload, "keys" | "operations">,
    rng: Rng,
    onRetired: (key: string) => void,
  ) {
    const counts = [...new Set(operations.map((operation) => operation.keys ?? keys.count))];
    this.#keys = keys;
    this.#onRetired = onRetired;
    this.#choosers = new Map(
      counts.map((count) => [count, createKeyChooser({ ...keys, count }, rng)]),
    );
    this.#slots = Array.from({ length: Math.max(...counts) }, (_, index) => ({
      generation: 0,
      operations: 0,
      key: keyName(index, 0),
    }));
  }

  readonly draw = (operation: OperationSpec): string => {
    const index = this.#choosers.get(operation.keys ?? this.#keys.count)?.() ?? 0;
    const slot = this.#slots[index] as Slot;
    if (slot.operations >= (this.#keys.rotateAfterOps ?? Infinity)) this.#rotate(slot, index);
    if (slot.operations === 0) this.touched.push(slot.key);
    slot.operations += 1;
    return slot.key;
  };

  /** One of the keys that were used last, which may have been replaced. */
  drawRecent(rng: Rng): string | undefined {
    const recent = this.touched.slice(-recentPerSlot * this.#slots.length);
    return recent.length === 0 ? undefined : rng.pick(recent);
  }

  /** Counts an operation on an object that `draw` did not choose. Returns its key, if it has one. */
  count(object: string): string | undefined {
    const { key, index } = parseKey(object);
    const slot = this.#slots[index];
    if (slot !== undefined && slot.key === key) slot.operations += 1;
    return key;
  }

  /** During an outage, takes back the use by a refused request, unless the key is already due for replacement. */
  observe(key: string | undefined, completion: Completion): void {
    this.#unserved = isServed(completion) ? 0 : this.#unserved + 1;
    if (completion.type !== "fail" || this.#unserved < outageRequestsMin) return;
    const slot = this.#slots[parseKey(key).index];
    // The first slot keeps rotating, in case only the current keys are unavailable.
    if (slot === undefined || slot.key !== key || slot === this.#slots[0]) return;
    if (slot.operations > 1 && slot.operations < (this.#keys.rotateAfterOps ?? 0))
      slot.operations -= 1;
  }

  /** Replaces these keys at once. */
  replace(isChosen: (key: string) => boolean): void {
    for (const [index, slot] of this.#slots.entries())
      if (isChosen(slot.key)) this.#rotate(slot, index);
  }

  /** Replaces each used key before its next use, if the keys rotate. */
  renew(): void {
    for (const slot of this.#slots)
      if (slot.operations > 0) slot.operations = this.#keys.rotateAfterOps ?? slot.operations;
  }

  #rotate(slot: Slot, index: number): void {
    this.#onRetired(slot.key);
    slot.generation += 1;
    slot.operations = 0;
    slot.key = keyName(index, slot.generation);
  }
}
