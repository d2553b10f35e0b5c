import { readdir, readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { messageOf } from "porcupine-ts";
import { expectationsOf } from "../../../nemesis/verdict/survivable.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { assertionFolder } from "../../interfaces/assertions.ts";
import { voterNames } from "../planning/node-names.ts";
import type { Load, RunRequest } from "../run-request.ts";
import { assertionsResult, type SourcedRecord } from "../verdict/check-assertions.ts";
import { termsOf } from "../verdict/run-terms.ts";

/** Checks the assertions that the driver saved in the run's folder. Empty unless the system file asks for them. */
export async function checkAssertions(
  request: RunRequest,
  { nodes, records: faults }: Pick<Load, "nodes" | "records">,
  otherChecks: readonly CheckerResult[],
): Promise<CheckerResult[]> {
  const { subject, workload, runDir } = request;
  if (!("containers" in subject) || subject.containers.hasAssertions !== true) return [];
  const records = await readRecords(runDir).catch((error: unknown) => [
    { source: "the system", mono: 0, kind: "lost", message: messageOf(error) } as const,
  ]);
  const { survivesDataLoss } = termsOf(request);
  const { safeUntilNs: untilNs } = expectationsOf(voterNames(workload), faults, survivesDataLoss);
  const result = assertionsResult(records, { nodes, untilNs });
  // Without the workload's checks, the assertions alone must not make an abandoned run valid.
  return otherChecks.length > 0 || result.verdict === "invalid" ? [result] : [];
}

export async function readRecords(runDir: string): Promise<SourcedRecord[]> {
  const folder = join(runDir, assertionFolder);
  const files = (await readdir(folder)).map(async (name): Promise<SourcedRecord[]> => {
    const text = (await readFile(join(folder, name), "utf8")).trim();
    if (name.endsWith(".error"))
      return [{ source: "the system", mono: 0, kind: "lost", message: text }];
    const source = basename(name, ".jsonl");
    return text.split("\n").map((line) => ({ ...JSON.parse(line), source }));
  });
  return (await Promise.all(files)).flat();
}
