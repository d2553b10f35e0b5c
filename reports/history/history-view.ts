import type { Anomaly, CheckResult } from "porcupine-ts";
import { sentenceOf } from "../explanation/run-sentence.ts";
import { noMessages } from "../nodes/messages.ts";
import { outcomes } from "../operations/operation.ts";
import type { OperationTable } from "../operations/operation-table.ts";
import type { RunResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";
import { factsOf, type ViewModel, viewModel } from "../view-model.ts";
import { asSentence, printable, withClients } from "../wording/describe.ts";
import type { HistorySource } from "./history-source.ts";
import type { HistoryTable } from "./history-table.ts";

export type HistoryCheck = {
  readonly checker: string;
  readonly result: CheckResult;
  readonly checkMs: number;
};

/** A longer witness is left out, because the page would show it as raw JSON. */
const witnessCharactersMax = 50_000;

/** Presents a checked history as a run without nodes or faults, so that it gets the same explanations and drawings. */
export function filesOf(checked: HistoryCheck, { table, originNs }: HistoryTable): RunFiles {
  const { verdict, summary, anomalies, plots = [], stats = {} } = checked.result;
  const { witness, ...figures } = stats;
  const check = {
    ...checked.result,
    checker: checked.checker,
    anomalies: anomalies.map((anomaly) => onAxis(anomaly, originNs)),
    plots:
      originNs === null ? [] : plots.map((one) => ({ ...one, startNs: one.startNs - originNs })),
    stats: JSON.stringify(witness ?? null).length > witnessCharactersMax ? figures : stats,
    tookMs: checked.checkMs,
  };
  const result: RunResult = {
    ...noRun,
    verdict,
    sentence: `${printable(asSentence(withClients(summary))).replace(/\.$/, "")}.`,
    operations: countOutcomes(table),
    checks: [check],
  };
  const around = { traces: {}, windows: [], messages: noMessages, logs: {} };
  return { result, table, logs: {}, trace: {}, around };
}

/** Call this with the source's notation. */
export function historyView(files: RunFiles, history: HistorySource): ViewModel {
  const { result } = files;
  const sentence =
    result.verdict === "invalid" ? sentenceOf(result, () => factsOf(files)) : result.sentence;
  const evidence = { history: null, inside: [], hasTraces: false };
  const view = viewModel({ ...files, result: { ...result, sentence } });
  // The possible orders of a core refer to its drawing.
  const focuses = view.focuses.map((focus) =>
    history.undrawn === null ? focus : { ...focus, orders: null },
  );
  return { ...view, focuses, evidence, history };
}

/** The fields of a run that a history cannot fill. The page of a history shows none of them. */
const noRun = {
  whitewater: 1,
  run: "",
  workload: "",
  subject: "",
  driver: "running",
  nodes: [],
  options: {},
  seed: 0,
  bug: null,
  startedAt: "",
  durationMs: 0,
  repeat: "",
  droppedArrivals: 0,
  faults: [],
  vacuous: [],
  skippedFaults: [],
  environment: [],
  interrupted: false,
  provenance: {},
} as const;

function countOutcomes(table: OperationTable): RunResult["operations"] {
  const counts = { ok: 0, fail: 0, info: 0 };
  for (const code of table.outcome) counts[outcomes[code] ?? "info"]++;
  return counts;
}

/** Moves the checker's times to the page's axis. An axis of positions has no place for them. */
function onAxis({ time, story, ...anomaly }: Anomaly, originNs: number | null): Anomaly {
  const placeOf = (at: number | string, row: number): number | string => {
    if (typeof at === "string") return at;
    return originNs === null ? `step ${row + 1}` : at - originNs;
  };
  const rows = story?.rows.map((one, row) => ({ ...one, at: placeOf(one.at, row) })) ?? [];
  return {
    ...anomaly,
    ...(time !== undefined && originNs !== null && { time: time - originNs }),
    ...(story !== undefined && { story: { ...story, rows } }),
  };
}
