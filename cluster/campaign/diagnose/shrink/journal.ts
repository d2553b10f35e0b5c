import { mkdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { writeWhole } from "../../../../reports/write-whole.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { sha256 } from "../../../systems/archive/archived-system.ts";
import type { RunCandidate, TrialResult } from "../trial.ts";

/**
 * Records each run's outcome in `folder`, and returns the outcomes of a killed process instead of repeating its runs. The same
 * outcomes lead the search to the same candidates, so it continues where it was killed. No outcome is returned twice.
 */
export function journaled(trial: RunCandidate, folder: string): RunCandidate {
  const counts = new Map<string, number>();
  return async (candidate) => {
    // The caller needs the files of this run, which the journal does not have.
    if (candidate.keepIn !== undefined) return trial(candidate);
    const key = sha256(JSON.stringify(candidate));
    counts.set(key, (counts.get(key) ?? 0) + 1);
    const file = join(folder, `${key}-${counts.get(key)}.json`);
    const recorded: TrialResult | null = await readFile(file, "utf8")
      .then(JSON.parse)
      .catch(() => null); // the run is repeated if its file is missing or damaged
    if (recorded?.outcome !== undefined) return recorded;
    // In the system's temporary folder, nothing would remove the files of a killed run.
    const keepIn = join(folder, "run");
    await rm(keepIn, { recursive: true, force: true });
    await mkdir(keepIn, { recursive: true });
    const result = await trial({ ...candidate, keepIn });
    if (result.outcome !== "undecided") await writeWhole(file, hideSecrets(JSON.stringify(result)));
    return result;
  };
}
