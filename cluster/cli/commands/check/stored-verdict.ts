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

/** The `result.json` of a folder, which may be damaged or from another tool. */
export function uncheckedResult(folder: string): Partial<RunResult> {
  try {
    return JSON.parse(readFileSync(join(folder, "result.json"), "utf8")) ?? {};
  } catch {
    return {}; // Jepsen's folders and killed runs have no result.
  }
}

/** Like `uncheckedResult`, but empty unless the file lists its checks. */
export function storedResult(folder: string): Partial<RunResult> {
  const result = uncheckedResult(folder);
  return Array.isArray(result.checks) && result.checks.every((one) => one?.checker) ? result : {};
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
