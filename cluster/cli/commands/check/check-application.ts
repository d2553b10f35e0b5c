import { readHistory } from "porcupine-ts/node";
import { checkPhases } from "../../../run/verdict/checks/check-phases.ts";
import type { NamedCheck } from "./check-request.ts";

/** Judges the recovery and the commands of an application again, from what its history recorded. */
export async function checkApplication(file: string): Promise<NamedCheck[]> {
  const { ops } = await readHistory(file);
  const nothingRead = { facts: null, core: [], peakRssBytes: 0 };
  return checkPhases(ops).map(({ checker, tookMs, ...result }) => ({
    checker,
    result,
    checkMs: tookMs,
    ...nothingRead,
  }));
}
