import { join } from "node:path";
import { checkers } from "porcupine-ts";
import { readMapping } from "../../../systems/archive/stored-checks.ts";
import type { Output } from "../../terminal/output.ts";
import { readWhole } from "./check-custom.ts";
import type { CheckRequest, NamedCheck, StoredRun } from "./check-request.ts";
import { storedResult } from "./stored-verdict.ts";

/** Applies Maelstrom's rules again, without executing the program. Null for any other kind of run. */
export async function checkMaelstrom(
  { file, folder, usual, builtIn }: StoredRun,
  request: CheckRequest,
  output: Output,
): Promise<NamedCheck[] | null> {
  const system = readMapping(join(folder, "system.yaml"));
  if (!("bin" in system)) return null;
  const { judgeStored } = await import("../../../simulation/registry/stored-program.ts");
  const given = await request.optionsFor(usual);
  const { ops, ...reading } = await readWhole(file, request, output);
  const startMs = performance.now();
  const results = judgeStored(system, ops, storedResult(folder), { [usual]: given });
  const checkMs = performance.now() - startMs;
  const all = results.map(({ checker, tookMs: _, ...result }) =>
    // Only the ordinary check obeys `--timeout`, and finds a witness for `--explain`.
    checkers[checker]?.linearizes
      ? builtIn(checker)
      : { ...reading, checker, result, core: result.anomalies[0]?.core ?? [], checkMs },
  );
  return await Promise.all(all);
}
