import { readHistory } from "porcupine-ts/node";
import { checkPhases } from "../../../run/verdict/checks/check-phases.ts";
import { checkPreflight, checkResponses } from "../../../run/verdict/checks/wrong-responses.ts";
import { Timeline } from "../../../run/verdict/evidence/timeline.ts";
import type { NamedCheck } from "./check-request.ts";

/** Repeats the checks that need only what the run recorded in its history, such as the recovery and the commands of an application. */
export async function checkApplication(file: string): Promise<NamedCheck[]> {
  const { ops } = await readHistory(file);
  const nothingRead = { facts: null, core: [], peakRssBytes: 0 };
  return [
    ...checkPreflight(ops),
    ...checkPhases(ops),
    ...checkResponses(new Timeline(ops, [], { groups: [] }).exchanges),
  ].map(({ checker, tookMs, ...result }) => ({
    checker,
    result,
    checkMs: tookMs,
    ...nothingRead,
  }));
}
