import { shellCommand } from "./pasteable.ts";

/** What the commands that diagnose a failure need to know about its run. */
export type NextTarget = {
  /** The words that start Whitewater, such as `npx whitewater`. */
  readonly launcher: readonly string[];
  readonly runDir: string;
  /** A system file ran in Docker, so other images can take the place of its own. */
  readonly hasImage: boolean;
};

/** The next steps of an invalid run, and the results of those that were taken. */
export type Diagnosis = NextTarget & {
  /** How often the failure recurred, as a sentence. Null if that was not measured. */
  readonly rate: string | null;
  /** What remains in the run in `shrunk/`, as a sentence. Null if there is no such run. */
  readonly shrunk: string | null;
};

export type NextStep = { readonly label: string; readonly command: string };

/** The commands that lead from a failure to a bug report, in the order in which to run them. */
export function nextSteps({ launcher, runDir, hasImage }: NextTarget): NextStep[] {
  const folder = runDir.startsWith("-") ? `./${runDir}` : runDir || ".";
  const step = (label: string, name: string, ...flags: string[]): NextStep => ({
    label,
    command: shellCommand([...launcher, name, folder, ...flags]),
  });
  return [
    step("Check that it recurs", "repro"),
    step("Minimize the test", "shrink"),
    ...(hasImage ? [step("Find the first bad image", "bisect", "--images", "OLD,...,NEW")] : []),
    step("Write a bug report", "bundle"),
  ];
}
