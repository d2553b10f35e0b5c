import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parse } from "yaml";
import { classOfKind } from "../../../../reports/explanation/anomaly-classes.ts";
import { classOfIsolation } from "../../../../reports/explanation/by-checker/isolation-class.ts";
import type { RunResult } from "../../../../reports/result.ts";

/** A row of `bugs.yaml`. Its system files are `published/NAME.yaml` and `published/NAME-control.yaml`. */
export type PublishedBug = {
  readonly name: string;
  /** The name of another row, whose system files it uses. */
  readonly system?: string;
  readonly source: string;
  readonly affected: string;
  readonly control: string;
  /** The classes of anomalies that count as this bug. */
  readonly classes: readonly string[];
  /** For a crash: what the node prints. */
  readonly prints?: string;
  /** A regular expression for the anomaly's reason, if another bug of the release has the same class. */
  readonly says?: string;
  /** Whether the anomaly counts only in a run that damaged a file. */
  readonly needsDamage?: boolean;
};

export type Evidence = Pick<RunResult, "verdict" | "checks" | "faults">;

type Finding = { readonly name: string; readonly isBug: boolean };

export function publishedFile(name: string): string {
  return fileURLToPath(new URL(`published/${name}.yaml`, import.meta.url));
}

export function listPublishedBugs(withHeldOut: boolean): PublishedBug[] {
  const lists = withHeldOut ? ["bugs", "held-out/bugs"] : ["bugs"];
  return lists.flatMap((list) => parse(readFileSync(publishedFile(list), "utf8")));
}

/** The class of each anomaly of a run, and whether it is the symptom of `bug`. */
export function findingsOf({ verdict, checks, faults }: Evidence, bug: PublishedBug): Finding[] {
  const hasCause = !bug.needsDamage || faults.some(({ effect }) => effect?.damaged?.length);
  const failed = checks.filter((check) => verdict === "invalid" && check.verdict === "invalid");
  return failed.flatMap(({ anomalies, stats, class: leading = [] }) => {
    const output = JSON.stringify([stats?.["lastLines"], anomalies.map(({ detail }) => detail)]);
    const isSaid = !bug.says || anomalies.some(({ reason }) => reason?.match(String(bug.says)));
    const fits = hasCause && isSaid && output.includes(bug.prints ?? "");
    const names: string[] = anomalies.map((one) =>
      one.isolation ? classOfIsolation(one.isolation) : (one.class ?? classOfKind(one.kind)),
    );
    return names
      .concat(leading)
      .map((name) => ({ name, isBug: fits && bug.classes.includes(name) }));
  });
}
