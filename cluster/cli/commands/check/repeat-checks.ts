import { checkers } from "porcupine-ts";
import { executesCode, storedChecks } from "../../../systems/archive/stored-checks.ts";
import type { Output } from "../../terminal/output.ts";
import { checkApplication } from "./check-application.ts";
import { checkMaelstrom } from "./check-maelstrom.ts";
import type { CheckRequest, NamedCheck, StoredRun } from "./check-request.ts";
import { storedResult } from "./stored-verdict.ts";

const summary =
  "Whitewater cannot repeat any check of this run from its history, because the run ended early or was undecided. Run it again, or choose a check with --checker or --model";

const noneRepeated: NamedCheck = {
  checker: "history",
  result: { verdict: "unknown", summary, anomalies: [] },
  facts: null,
  core: [],
  checkMs: 0,
  peakRssBytes: 0,
};

/** Repeats a run's checks of data, or its other built-in checks if it had none. Null if the folder names no checks. */
export async function repeatChecks(
  run: StoredRun,
  request: CheckRequest,
  output: Output,
): Promise<NamedCheck[] | null> {
  const { file, folder, usual, own, builtIn } = run;
  const ran = storedResult(folder).checks?.map(({ checker }) => checker) ?? [];
  const written = storedChecks(folder);
  if (ran.length + written.length === 0) return null;
  const listed = written.filter((one) => !executesCode(one)).map((one) => String(one["checker"]));
  // A check that the run skipped may mistake the missing end of the history for lost data.
  const names = [...new Set(written.length === 0 ? ran : listed)].filter(
    (name) => name in checkers && (ran.includes(name) || checkers[name]?.soundOnPrefix),
  );
  // The other checkers would reject flags that are meant for this one.
  const given = await request.optionsFor(usual).catch(() => ({}));
  if (names.includes(usual) && (request.initial !== null || Object.keys(given).length > 0))
    return [await builtIn(usual), ...own];
  const maelstrom = await checkMaelstrom(run, request, output);
  const all = maelstrom ?? [];
  for (const name of names.filter(checksData)) {
    const count = listed.filter((one) => one === name).length || 1;
    for (let place = 0; place < count; place++) all.push(await builtIn(name, place));
  }
  if (["operations", "warm-up", "preflight", "responses"].some((name) => ran.includes(name)))
    all.push(...(await checkApplication(file)));
  all.push(...own);
  if (all.length === 0 && maelstrom === null)
    for (const name of names) all.push(await builtIn(name));
  return all.length === 0 ? [noneRepeated] : all;
}

function checksData(name: string): boolean {
  const { onlyCounts, needsLiveness, needsLogs } = checkers[name] ?? {};
  return !(onlyCounts || needsLiveness || needsLogs);
}
