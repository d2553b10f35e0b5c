import { accessWords } from "./access.ts";
import type { NextStep, NextTarget } from "./next-steps.ts";
import { shellCommand } from "./pasteable.ts";

/** The commands for one finding of an exploration. They name the run's folder, and no file of the working directory. */
export function findingCommands(
  { number, only = "" }: { readonly number?: number; readonly only?: string },
  { launcher, runDir, access, canSave }: NextTarget,
): NextStep[] {
  const folder = runDir.startsWith("/") ? runDir : `./${runDir}`;
  const replay = ["explore", folder, "--only", only, ...accessWords(access)];
  const save = ["save", folder, `${number}`];
  return [
    { label: "Replay it", command: shellCommand([...launcher, ...replay]) },
    // An interrupted start needs boots of its own, so it cannot be a test.
    ...(canSave && !only.startsWith("start:")
      ? [{ label: "Save it as a test", command: shellCommand([...launcher, ...save]) }]
      : []),
  ];
}
