// Generates the operations of each Maelstrom workload. A slot holds one active key, and gets a new key after `rotateAfterOps`
// writes. A target is an object that the operation should write to. `finalTurn` returns a client's next final read or poll.
import type { MicroOperation } from "porcupine-ts";
import { objectsOf } from "../../../workloads/src/clients/application/objects.ts";
import type { Generator } from "../../../workloads/src/clients/generator.ts";
import type { Caller, Target } from "../../../workloads/src/clients/generators/model-generator.ts";
import { createTransactions } from "../../../workloads/src/clients/generators/transactions.ts";
import {
  createKeyChooser,
  createWeightedChooser,
} from "../../../workloads/src/clients/key-chooser.ts";
import type { KeysSpec, OperationSpec } from "../../../workloads/src/operation-spec.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import type { Invocation } from "../../interfaces/system.ts";
import type { Rng } from "../../interfaces/utilities/rng.ts";
import type { WorkloadName } from "./workloads.ts";

/** Maelstrom's final polls end after 10 s. */
const pollingNs = 10e9;

type Load = Partial<Pick<Generator, "observe" | "finalTurn">> & {
  build(operation: OperationSpec, caller: Caller, target?: Target): Invocation;
};

/** Programs in typed languages expect integers as keys and values, so the models' own generators do not fit. */
class Draws {
  readonly rng: Rng;
  readonly slot: () => number;
  readonly #slots: { key: number; writes: number }[];
  readonly #writesMax: number | undefined;
  #nextKey: number;
  #nextValue = 0;

  constructor(keys: KeysSpec, rng: Rng) {
    this.rng = rng;
    this.slot = createKeyChooser(keys, rng.fork("keys"));
    this.#slots = Array.from({ length: keys.count }, (_, key) => ({ key, writes: 0 }));
    this.#writesMax = keys.rotateAfterOps;
    this.#nextKey = keys.count;
  }

  value(): number {
    return this.#nextValue++;
  }

  /** The slot that holds the target, unless its key has rotated. Otherwise a random one. */
  slotOf(target: Target | undefined): number {
    const at = target ? this.#slots.findIndex(({ key }) => String(key) === target.object) : -1;
    return at < 0 ? this.slot() : at;
  }

  key(at: number = this.slot()): string {
    return String(this.#slots[at]?.key);
  }

  /** As in Maelstrom, each key's values count from 1. Larger ones can exceed the Go library's limit of 64 KB for a message. */
  write(at: number = this.slot()): { key: string; value: number } {
    const slot = this.#slots[at] as { key: number; writes: number };
    if (slot.writes === this.#writesMax) Object.assign(slot, { key: this.#nextKey++, writes: 0 });
    return { key: this.key(at), value: ++slot.writes };
  }
}

const loads: Readonly<Record<WorkloadName, (draws: Draws, nowNs: () => number) => Load>> = {
  echo: ({ rng }) => ({ build: ({ f }) => ({ f, value: `Please echo ${rng.int(0, 127)}` }) }),
  "unique-ids": () => ({ build: ({ f }) => ({ f }) }),
  broadcast: (draws) => addsAndReads(() => draws.value()),
  "g-set": (draws) => addsAndReads(() => draws.value()),
  "g-counter": ({ rng }) => addsAndReads(() => rng.int(0, 4)),
  "pn-counter": ({ rng }) => addsAndReads(() => rng.int(-5, 4)),
  "lin-kv": registers,
  "txn-list-append": (draws) => transactions("append", draws),
  "txn-rw-register": (draws) => transactions("w", draws),
  kafka: logs,
};

export type MaelstromGenerator = Generator & {
  /** When the final reads started. Infinite if they never did. */
  finalNs(): number;
};

export function createGenerator(
  name: WorkloadName,
  { keys, operations }: Workload,
  rng: Rng,
  nowNs: () => number,
): MaelstromGenerator {
  const nothing = (): undefined => undefined;
  const {
    build,
    observe = nothing,
    finalTurn = nothing,
  } = loads[name](new Draws(keys, rng), nowNs);
  let finalNs = Number.POSITIVE_INFINITY;
  return {
    next: (caller, mix = operations) => {
      const choose = createWeightedChooser(
        mix.map(({ weight }) => weight),
        rng,
      );
      return build(mix[choose()] as OperationSpec, caller);
    },
    writeTo: (target, caller, mix) => {
      const same = mix.find(({ f }) => f === target.write.f);
      return same && build(same, caller, target);
    },
    objectsOf: (invocation) => objectsOf(invocation),
    observe,
    finalTurn: (caller) => {
      finalNs = Math.min(finalNs, nowNs());
      return finalTurn(caller);
    },
    finalNs: () => finalNs,
    finalReads: () => [],
    finalScripts: nothing,
    replaceBlocked: nothing,
    retire: nothing,
  };
}

function addsAndReads(draw: () => number): Load {
  const finished = new Set<number>();
  return {
    build: ({ f }) => (f === "add" ? { f, value: draw() } : { f }),
    finalTurn: ({ thread }) => {
      if (finished.has(thread)) return undefined;
      finished.add(thread);
      return { f: "read" };
    },
  };
}

/** Maelstrom writes only 0 to 4. Unique values expose more stale reads, and keep the check fast. */
function registers(draws: Draws): Load {
  const latest = new Map<string | undefined, number>();
  return {
    build: ({ f }, _caller, target) => {
      if (f === "read") return { f, key: draws.key() };
      const { key, value } = draws.write(draws.slotOf(target));
      // Only a write rotates a key, so nothing else would read the new key while it is missing.
      if (value === 1 && draws.rng.chance(1, 2)) return { f: "read", key };
      const to = draws.value();
      const known = latest.get(key);
      // A cas cannot succeed before the first write.
      if (f === "write" || known === undefined) return { f: "write", key, value: to };
      const from = draws.rng.chance(3, 4) ? known : Math.max(0, to - draws.rng.int(1, 5));
      return { f, key, value: [from, to] };
    },
    observe: (_caller, { key, value }, completion) => {
      const seen = [value ?? completion.value].flat().at(-1);
      if (completion.type === "ok" && typeof seen === "number") latest.set(key, seen);
    },
  };
}

function transactions(write: "append" | "w", draws: Draws): Load {
  const drawKey = (): string => String(draws.slot());
  const onSlots = createTransactions(write, {
    rng: draws.rng,
    drawKey,
    uniqueValue: () => "",
    functions: [],
  });
  return {
    build: (operation, caller, target) => {
      const first = String(draws.slotOf(target));
      const steps = onSlots.build(operation, first, caller, target).value as MicroOperation[];
      const value = steps.map(([f, slot]) => {
        if (f !== write) return [f, draws.key(Number(slot)), null];
        const { key, value } = draws.write(Number(slot));
        return [f, key, value];
      });
      return { f: "txn", value };
    },
  };
}

function logs(draws: Draws, nowNs: () => number): Load {
  /** The highest acknowledged offset of each key. */
  const ends = new Map<string, number>();
  const assigned = new Set<number>();
  /** For each process in its final polls: the keys whose end it has not reached. */
  const unread = new Map<number, Set<string>>();
  let deadlineNs: number | undefined;
  return {
    build: ({ f }, { process }, target) => {
      if (f === "send") return { f, ...draws.write(draws.slotOf(target)) };
      if (f === "poll" && assigned.has(process)) return { f };
      assigned.add(process);
      return { f: "assign", value: { keys: [...new Set([draws.key(), draws.key()])] } };
    },
    observe: ({ process }, { f, key = "" }, { type, value }) => {
      if (type !== "ok") unread.delete(process);
      else if (f === "send") ends.set(key, Math.max(ends.get(key) ?? 0, Number(value)));
      else if (f === "poll") {
        for (const [key, pairs] of Object.entries(value as Record<string, [number][]>))
          if (pairs.some(([offset]) => offset >= (ends.get(key) ?? 0)))
            unread.get(process)?.delete(key);
      }
    },
    finalTurn: ({ process }) => {
      deadlineNs ??= nowNs() + pollingNs;
      if (ends.size === 0 || nowNs() >= deadlineNs || unread.get(process)?.size === 0)
        return undefined;
      if (unread.has(process)) return { f: "poll" };
      unread.set(process, new Set(ends.keys()));
      return { f: "assign", value: { keys: [...ends.keys()], seek: "beginning" } };
    },
  };
}
