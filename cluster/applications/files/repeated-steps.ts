import type { CustomOperations } from "../../interfaces/custom-operations.ts";

/**
 * Maps an operation to the step of another journey that sends the same request to the same kind of object. The longest journey has
 * the original. `sources` has the arguments and the request of each operation.
 */
export function repeatedSteps(
  operations: CustomOperations,
  sources: ReadonlyMap<string, string>,
): Map<string, string> {
  const stepsOf = (f: string) => operations.get(f)?.journey?.steps ?? [f];
  const firstWith = new Map<string, string>();
  const originals = new Map<string, string>();
  const longestFirst = [...sources].sort(([a], [b]) => stepsOf(b).length - stepsOf(a).length);
  for (const [f, source] of longestFirst) {
    const form = source.replace(/\$\{[^}]*/g, (expression) =>
      expression.replace(/(?<![.\w])\w+/g, (name) => originals.get(name) ?? name),
    );
    originals.set(f, firstWith.getOrInsert(form, f));
  }
  return new Map([...originals].filter(([f, first]) => !stepsOf(f).includes(first)));
}
