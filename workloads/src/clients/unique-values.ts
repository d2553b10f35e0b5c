// Issues the values `v1`, `v2` and so on. No two writes share one, so a checker can tell which write a read has seen.
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { sizedValue } from "../../../cluster/interfaces/utilities/sized-values.ts";
import type { OperationSpec } from "../operation-spec.ts";
import { hasSizes, type SizeRange, sizeOf } from "../value-size.ts";
import type { ModelGenerator } from "./generators/model-generator.ts";
import { power } from "./power.ts";

export type Values = {
  uniqueValue(): string;
  /** Wraps a generator, so that `uniqueValue` uses the `size` of the operation that it is building. */
  withSizes(generator: ModelGenerator): ModelGenerator;
};

export function createValues(operations: readonly OperationSpec[], rng: Rng): Values {
  let count = 0;
  let size: SizeRange | undefined;
  /** The size of each thread's last chosen operation. It also applies to the writes that follow from it, as under a lock. */
  const sizes: (SizeRange | undefined)[] = [];
  return {
    uniqueValue: () => {
      count += 1;
      return size === undefined ? `v${count}` : sizedValue(count, drawSize(size, rng));
    },
    withSizes: (generator) => {
      if (!hasSizes(operations)) return generator;
      return {
        ...generator,
        build: (operation, key, caller, target) => {
          size = sizeOf(operation);
          sizes[caller.thread] = size;
          return generator.build(operation, key, caller, target);
        },
        owed: (caller) => {
          size = sizes[caller.thread];
          return generator.owed?.(caller);
        },
        observe: (caller, invocation, completion) => {
          size = sizes[caller.thread];
          generator.observe?.(caller, invocation, completion);
        },
      };
    },
  };
}

/** The unique values anywhere in an argument or a result, without their sizes. */
export function uniqueValuesIn(value: unknown): readonly string[] {
  return JSON.stringify(value)?.match(/v\d+/g) ?? [];
}

/** Log-uniform, because a uniform choice from `1B..1MB` would almost never give a small value. */
function drawSize([least, most]: SizeRange, rng: Rng): number {
  return Math.min(most, Math.floor(least * power((most + 1) / least, rng.uint32() / 2 ** 32)));
}
