import type { ClusterAccess } from "../result.ts";
import { accessWords } from "./access.ts";
import { shellCommand } from "./pasteable.ts";

/** What the commands that diagnose a failure need to know about its run. */
export type NextTarget = {
  /** The words that start Whitewater, such as `npx whitewater`. */
  readonly launcher: readonly string[];
  readonly runDir: string;
  /** Selects one of the run's findings. */
  readonly finding?: string | undefined;
  readonly access?: ClusterAccess | undefined;
  /** A system file ran in containers, so other images can take the place of its own. */
  readonly hasImage: boolean;
  /** Its first finding can become a regression test. */
  readonly canSave?: boolean;
  /** The commands that need not be run again. */
  readonly done: { readonly repro?: boolean; readonly shrink?: boolean; readonly bundle?: boolean };
};

/** The next steps of an invalid run, and the results of those that were taken. */
export type Diagnosis = NextTarget & {
  /** How often the failure recurred, as a sentence. Null if that was not measured. */
  readonly rate: string | null;
  /** What remains in the run in `shrunk/`, as a sentence. Null if there is no such run. */
  readonly shrunk: string | null;
};

export type NextStep = { readonly label: string; readonly command: string };

/** The remaining commands that lead from a failure to a bug report, in the order in which to run them. */
export function nextSteps(target: NextTarget & Partial<Diagnosis>): NextStep[] {
  const { launcher, runDir, finding, hasImage, shrunk, done } = target;
  const folder = runDir.startsWith("-") ? `./${runDir}` : runDir || ".";
  const fastest = shrunk ? `${folder}/shrunk` : folder;
  const flags = [...(finding ? ["--finding", finding] : []), ...accessWords(target.access)];
  const step = (isSkipped: boolean | undefined, label: string, ...words: string[]): NextStep[] =>
    isSkipped ? [] : [{ label, command: shellCommand([...launcher, ...words]) }];
  return [
    ...step(!target.canSave, "Save it as a test", "save", folder, "1"),
    ...step(done.repro, "Check that it recurs", "repro", folder, ...flags),
    ...step(
      done.shrink,
      shrunk ? "Continue to minimize" : "Minimize the test",
      "shrink",
      folder,
      ...flags,
    ),
    ...step(
      !hasImage,
      "Find the first bad image",
      "bisect",
      fastest,
      "--images",
      "OLD,...,NEW",
      ...flags,
    ),
    ...step(done.bundle, "Write a bug report", "bundle", folder),
  ];
}
