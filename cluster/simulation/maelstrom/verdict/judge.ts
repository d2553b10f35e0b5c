import type { Op } from "porcupine-ts";
import { faultRecords } from "../../../../nemesis/verdict/fault-records.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { formatCount, plural } from "../../../../reports/wording/describe.ts";
import type { CheckHistory } from "../../simulator/hosted.ts";
import type { PreparedSystem } from "../config.ts";
import { type Completed, callsIn, type Evidence, finding, isOk, outcome } from "./evidence.ts";
import { excuseLag } from "./lag.ts";
import { workloadChecks } from "./workload-checks.ts";

export type FinishedRun = Pick<PreparedSystem, "config" | "program"> & {
  readonly ops: readonly Op[];
  readonly checkHistory: CheckHistory;
  readonly finalNs: number;
  readonly isInterrupted: boolean;
  /** Why Whitewater delayed messages, if it did. */
  readonly lag: string | undefined;
  readonly messages: { readonly clients: number; readonly servers: number; readonly stale: number };
  readonly stray: string | undefined;
};

const ways = {
  javascript: "JavaScript in virtual time; the seed replays this run exactly",
  wasi: "WebAssembly (WASI) in virtual time; the seed replays this run exactly",
  native: "real processes in real time; this run is not replayable",
};

/** The first partition follows its probe, and a program gets Maelstrom's time to recover. */
const marginNs = { before: 1e9, after: 10e9 };

type Recorded = Omit<FinishedRun, "program" | "messages">;

/** Gives Maelstrom's verdict and figures. */
export function judge(run: FinishedRun): CheckerResult[] {
  const { program, ops, messages } = run;
  const why = program.whyNative ? ` (${program.whyNative})` : "";
  return [
    ...judgeCalls(run),
    traffic(callsIn(ops).length, messages),
    outcome("program", "valid", ways[program.kind] + why, {
      kind: program.kind,
      hash: program.hash,
    }),
  ];
}

/** The checks of the history. Stricter findings are notes, unless the system file sets `strict`. */
export function judgeCalls(run: Recorded): CheckerResult[] {
  const { config, ops, isInterrupted } = run;
  // An interruption may have cut the final polls short.
  const finalNs = isInterrupted ? Number.POSITIVE_INFINITY : run.finalNs;
  const calls = callsIn(ops);
  const finals = calls.filter((one) => one.call.time >= finalNs && isOk(one));
  const check: Evidence["check"] = (checker, options = {}, checked = ops) =>
    run.checkHistory([{ checker, options }], checked)[0] as CheckerResult;
  const evidence = { config, ops, calls, finals, check };
  const { results, stricter = [] } = workloadChecks[config.workload](evidence);
  const decisive = [...results, availability(calls, run)];
  const unread = unreadNodes(calls.filter(({ call }) => call.time >= finalNs));
  const isInvalid = ({ verdict }: CheckerResult): boolean => verdict === "invalid";
  // After a finding, the stricter checks would only repeat it.
  const others = [
    ...wrongShapes(calls),
    ...(decisive.some(isInvalid) ? [] : [...stricter.filter(isInvalid).slice(0, 1), ...unread]),
  ];
  const isAccepted = decisive.every(({ verdict }) => verdict === "valid");
  const lead = isAccepted ? "Maelstrom accepts this, but --strict does not: " : "";
  const notes = others.map(({ checker, summary }) =>
    note(`strict-${checker}`, `the stricter check ${checker}`, lead + summary),
  );
  const judged = [...decisive, ...(config.strict ? others : notes)];
  if (run.lag === undefined) return judged;
  const excused = judged.map((result) => excuseLag(result, run.lag));
  return [...excused, note("no-lag", "delivery of messages on time", run.lag)];
}

/** A caveat that leaves Maelstrom's verdict alone. Its only claim is a part without witnesses. */
function note(name: string, text: string, lacking: string): CheckerResult {
  const parts = [{ name, text, lacking }];
  return { ...outcome("note", "valid", lacking), parts, witnesses: { [name]: 0 } };
}

/** Every type of operation must succeed once, and so must the share that the system file asks for. */
function availability(
  calls: readonly Completed[],
  { config, ops, stray, isInterrupted }: Recorded,
): CheckerResult {
  const ok = calls.filter(isOk);
  const okFraction = calls.length === 0 ? 1 : ok.length / calls.length;
  const percent = (share: number): string => `${Math.floor(share * 1e4 + 1e-6) / 100}%`;
  const summary = `${formatCount(ok.length)} of ${plural(calls.length, "operation")} succeeded (${percent(okFraction)})`;
  const served = new Set(ok.map(({ call }) => call.f));
  const never = calls.find(({ call }) => !served.has(call.f));
  const { availability: required = 0 } = config;
  const example = never ?? (okFraction < required ? calls.find((one) => !isOk(one)) : undefined);
  if (example === undefined) return outcome("availability", "valid", summary, { okFraction });
  if (isInterrupted)
    return outcome("availability", "unknown", `${summary} before the interruption`, { okFraction });
  const { call, end } = example;
  const problem = never ? `no ${call.f} succeeded` : `${summary}, but ${percent(required)} must`;
  const hint = stray !== undefined && end.error === "timeout" ? `. ${stray}` : "";
  const reason = `${problem}. One ${call.f} on ${end.node} ended with ${end.error}${hint}`;
  const isExcusable = okFraction >= required && hint === "" && !end.malformed;
  if (isExcusable && !hadHealthyCall(call.f, calls, ops)) {
    const doubt =
      "Maelstrom fails such a run, but every attempt came during a partition or right after one. Use a longer --time-limit, or another seed";
    return outcome("availability", "unknown", `${reason}. ${doubt}`, { okFraction });
  }
  return finding(
    "availability",
    { class: "unavailable", reason, operation: call.index },
    { okFraction },
  );
}

/** A partition may span the whole load, and a correct program may refuse all requests during it. */
function hadHealthyCall(f: string, calls: readonly Completed[], ops: readonly Op[]): boolean {
  const cuts = faultRecords(ops).filter(({ effect }) => effect.cut !== undefined);
  const meetsCut = ({ call, end }: Completed): boolean =>
    cuts.some(
      ({ injectedAt, healedAt }) =>
        end.time + marginNs.before >= (injectedAt ?? Infinity) &&
        call.time < (healedAt ?? Infinity) + marginNs.after,
    );
  return calls.some((one) => one.call.f === f && !meetsCut(one));
}

/** One final read satisfies Maelstrom, although it says nothing about the other nodes. */
function unreadNodes(finals: readonly Completed[]): CheckerResult[] {
  const reads = finals.filter(({ call }) => call.f === "read");
  const answered = new Set(reads.filter(isOk).map(({ end }) => end.node));
  const failed = reads.filter(({ end }) => !answered.has(end.node));
  const [first] = failed;
  if (first === undefined) return [];
  const nodes = [...new Set(failed.map(({ end }) => `${end.node} (${end.error})`))].join(", ");
  const reason = `the final read on ${nodes} did not succeed, so the data there was not checked`;
  return [finding("final-reads", { class: "unavailable", reason, operation: first.call.index })];
}

/** Maelstrom treats such a response as an unknown outcome. */
function wrongShapes(calls: readonly Completed[]): CheckerResult[] {
  const wrong = calls.filter(({ end }) => end.malformed);
  return wrong.slice(0, 1).map(({ call, end }) => {
    const reason = `${plural(wrong.length, "response")} had the wrong shape. ${end.node} sent the ${end.error}`;
    return finding("protocol", { class: "broken-protocol", reason, operation: call.index });
  });
}

function traffic(
  operations: number,
  { clients, servers, stale }: FinishedRun["messages"],
): CheckerResult {
  const figures = (count: number) => ({ count, perOperation: count / Math.max(1, operations) });
  const stats = { servers: figures(servers), all: figures(clients + servers) };
  const [between, all] = [stats.servers, stats.all].map(
    ({ count, perOperation }) => `${perOperation.toFixed(2)} per operation (${formatCount(count)})`,
  );
  const hint = stale > 0 ? `; ${plural(stale, "stale response")} from seq-kv or lww-kv` : "";
  return outcome(
    "messages",
    "valid",
    `between servers: ${between}; with clients: ${all}${hint}`,
    stats,
  );
}
