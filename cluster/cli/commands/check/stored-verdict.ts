import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Verdict } from "porcupine-ts";
import type { CheckerResult, RunResult } from "../../../../reports/result.ts";
import { checkName } from "../../../../reports/wording/check-name.ts";
import { printable } from "../../../../reports/wording/describe.ts";
import type { Row } from "../../terminal/layout.ts";

/** The verdict of the run that wrote a history. It also rests on traces, logs and faults, which `check` does not read. */
export type StoredVerdict = Pick<RunResult, "verdict" | "sentence"> & {
  readonly notRepeated: readonly Pick<CheckerResult, "checker" | "verdict">[];
};

/** `repeated` has the names of the checks that ran again. */
export function storedVerdict(folder: string, repeated: readonly string[]): StoredVerdict | null {
  try {
    const text = readFileSync(join(folder, "result.json"), "utf8");
    const { verdict, sentence, checks } = JSON.parse(text) as RunResult;
    if (typeof verdict !== "string") return null;
    const all = checks.map((check) => ({ checker: checkName(check), verdict: check.verdict }));
    // A workload may list a checker twice, and only the first entry is repeated.
    const again = repeated.map((name) => all.find(({ checker }) => checker === name));
    return { verdict, sentence, notRepeated: all.filter((check) => !again.includes(check)) };
  } catch {
    return null; // Jepsen's folders and interrupted runs have no result.
  }
}

export function storedRows({ verdict, sentence, notRepeated }: StoredVerdict, now: Verdict): Row[] {
  const others = notRepeated.map((check) => `${check.checker} (${check.verdict})`).join(", ");
  const why = verdict === now ? "" : `: ${sentence}`;
  return [
    { label: "Stored verdict", text: printable(`${verdict}${why}`) },
    ...(others === "" ? [] : [{ label: "Not repeated", text: printable(others) }]),
  ];
}
