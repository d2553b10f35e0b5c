import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Verdict } from "porcupine-ts";
import type { CheckerResult, RunResult } from "../../../../reports/result.ts";
import type { Row } from "../../../../reports/summary/blocks.ts";
import { checkName } from "../../../../reports/wording/check-name.ts";
import { printable } from "../../../../reports/wording/describe.ts";

/** The verdict of the run that wrote a history. It also rests on traces, logs and faults, which `check` does not read. */
export type StoredVerdict = Pick<RunResult, "verdict" | "sentence"> & {
  readonly subject?: string | undefined;
  readonly seed?: number | undefined;
  readonly notRepeated: readonly Pick<CheckerResult, "checker" | "verdict">[];
};

export function storedResult(folder: string): Partial<RunResult> {
  try {
    const result = JSON.parse(readFileSync(join(folder, "result.json"), "utf8"));
    return result.checks.every(({ checker }: CheckerResult) => checker) ? result : {};
  } catch {
    return {}; // Jepsen's folders and killed runs have no result.
  }
}

/** `repeated` has the names of the checks that ran again. */
export function storedVerdict(folder: string, repeated: readonly string[]): StoredVerdict | null {
  const { verdict, subject, seed, sentence = "", checks = [] } = storedResult(folder);
  if (typeof verdict !== "string") return null;
  const notRepeated = checks.map((one) => ({ checker: checkName(one), verdict: one.verdict }));
  // A workload may list a checker twice, and `--checker` repeats only the first entry.
  for (const name of repeated) {
    const at = notRepeated.findIndex(({ checker }) => checker === name);
    if (at >= 0) notRepeated.splice(at, 1);
  }
  return { verdict, subject, seed, sentence, notRepeated };
}

export function storedRows({ verdict, sentence, notRepeated }: StoredVerdict, now: Verdict): Row[] {
  const others = notRepeated.map((check) => `${check.checker} (${check.verdict})`).join(", ");
  const why = verdict === now ? "" : `: ${sentence}`;
  return [
    { label: "Stored verdict", text: printable(`${verdict}${why}`) },
    ...(others === "" ? [] : [{ label: "Not repeated", text: printable(others) }]),
  ];
}
