import type { Op } from "porcupine-ts";

/** `fields` go into both lines, but `type` only into the completion. */
export type Step = readonly [f: string, input: unknown, output?: unknown, fields?: Partial<Op>];

/** A history without overlaps. By default, each operation is on the key `k` and succeeds. */
export function sequentialHistory(steps: readonly Step[]): Op[] {
  return steps
    .flatMap(([f, input, output = input, fields], process) => [
      { process, f, key: "k", value: input, ...fields, type: "invoke" as const },
      { process, f, key: "k", value: output, type: "ok" as const, ...fields },
    ])
    .map((line, index) => ({ ...line, index, time: index * 1e6 }));
}
