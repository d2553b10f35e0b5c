import { type Exchange, isReadOnly, isServed } from "porcupine-ts/internal";
import { groupBy } from "../../../../reports/group-by.ts";
import { firstFew, formatCount, plural, printable } from "../../../../reports/wording/describe.ts";
import { checkOption } from "../../../../workloads/src/check-option.ts";
import { everyStep } from "../../../../workloads/src/operation-spec.ts";
import { whileCalm } from "../evidence/outage-excuses.ts";
import { isOk } from "../evidence/timeline.ts";
import { attemptsMin, keysEntry } from "./dead-keys.ts";
import {
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  type Gap,
  requiredIf,
} from "./family.ts";
import { lockedOut } from "./locked-out.ts";
import { onlyRejected } from "./only-rejected.ts";
import { customFunctions } from "./unchecked.ts";

// An operation is served if it succeeded, or if the system rejected it because of its data, as with a failed compare-and-set.
// Served operations are the witnesses of these claims. A gap says what the run lacked, and makes it `vacuous`.

const rejectionsMin = 50;
const errorLengthMax = 100;

/** One claim for the amount of load, and one for each operation. */
export const operationClaims: Family = {
  list({ workload, hasOwnChecks, hasSuite, isRealCluster, mayExceedLimits }) {
    const load: Entry = {
      id: "load",
      text: "enough load",
      need: requiredIf(!hasOwnChecks),
      source: "`okAtLeast`",
      settle: ofLoad,
    };
    if (hasOwnChecks || hasSuite) return [load];
    const custom = customFunctions(workload);
    const ofEach = everyStep(workload.operations).map(({ f }) =>
      operationEntry(f, custom.includes(f)),
    );
    return [load, ...ofEach, ...(isRealCluster ? [keysEntry(!mayExceedLimits)] : [])];
  },
  // A generator adds operations of its own, such as the release of a lock.
  discover({ timeline, isRealCluster, hasOwnChecks, hasSuite }) {
    const sent = new Set(
      isRealCluster && !hasOwnChecks && !hasSuite
        ? timeline.exchanges.map(({ call }) => call.f)
        : [],
    );
    return [...sent].map((f) => operationEntry(f, false));
  },
};

function operationEntry(f: string, isCustom: boolean): Entry {
  return {
    id: `load/operation/${f}`,
    text: `${f} operations`,
    need: requiredIf(isCustom),
    source: "`operations`",
    settle: (run) => ofOperation(f, isCustom, run),
  };
}

function ofLoad(run: ClaimRun): Evidence {
  const { exchanges } = run.timeline;
  const counts = { ok: 0, rejected: 0, failed: 0, unknown: 0 };
  for (const { end } of exchanges) {
    if (end?.type === "ok") counts.ok += 1;
    else if (end?.type !== "fail") counts.unknown += 1;
    else counts[isServed(end) ? "rejected" : "failed"] += 1;
  }
  const failed = exchanges.filter(({ end }) => end?.type === "fail" && !isServed(end));
  // Some failures are expected under faults, but more failures than successes need an explanation.
  const main = counts.failed > counts.ok ? mainError(failed) : null;
  const cause = main === null ? "" : ` (mostly "${main.error}")`;
  const outcomes = Object.entries(counts).flatMap(([outcome, count]) =>
    count > 0 ? `${formatCount(count)} ${outcome}${outcome === "failed" ? cause : ""}` : [],
  );
  const { droppedArrivals } = run.load;
  const unsent = droppedArrivals > 0 ? `; ${formatCount(droppedArrivals)} not sent` : "";
  return {
    witnesses: counts.ok + counts.rejected,
    shown: `${plural(exchanges.length, "operation")}: ${outcomes.join(", ")}${unsent}`,
    lacking: "no request was served",
    gaps: run.hasOwnChecks ? [] : [...tooFewOk(run), ...lockedOut(run)],
  };
}

/** Fewer writes succeeded than the workload requires, or the workload reads and no read succeeded. */
function tooFewOk({ workload, timeline: { exchanges, windows } }: ClaimRun): Gap[] {
  const okAtLeast = checkOption(workload, "stats", "okAtLeast");
  const [reads, writes]: [Exchange[], Exchange[]] = [[], []];
  for (const one of exchanges) (isReadOnly(one.call) ? reads : writes).push(one);
  const written = writes.filter(isOk).length;
  const firstNs = Math.min(...windows.map(({ from }) => from));
  const gap = (code: string, text: string, own: readonly Exchange[]): Gap => {
    const early = own.filter(({ call }) => call.time < firstNs);
    // Then no fault is the cause.
    const isFirst = early.length >= attemptsMin && !early.some(isOk);
    return { code, text: `${text}. ${moreOk(own)}`, speed: "too-little", isFirst };
  };
  const few = `too few writes were acknowledged: ${formatCount(written)} (minimum ${formatCount(okAtLeast)})`;
  return [
    ...(written < okAtLeast ? [gap("too-few-writes", few, writes)] : []),
    ...(reads.length > 0 && !reads.some(isOk) ? [gap("no-reads", "no read succeeded", reads)] : []),
  ];
}

/** Advice for getting more successful calls: run longer, unless most calls end with an error. */
function moreOk(exchanges: readonly Exchange[]): string {
  const main = mainError(exchanges);
  if (main === null) return "Set a longer `duration`, or lower `okAtLeast` in the `stats` check";
  const text = `${formatCount(main.count)} of ${formatCount(exchanges.length)} ended with "${main.error}"`;
  return main.error === "timeout" ? `${text}. Set a longer \`timeout\`` : text;
}

/** The error of more than half of the calls. */
function mainError(exchanges: readonly Exchange[]): { error: string; count: number } | null {
  const counts = new Map<string, number>();
  for (const { end } of exchanges) {
    if (end?.error !== undefined && end.type !== "ok")
      counts.set(end.error, (counts.get(end.error) ?? 0) + 1);
  }
  const [error = "", count = 0] = [...counts].sort(([, a], [, b]) => b - a)[0] ?? [];
  if (count * 2 <= exchanges.length) return null;
  return { error: printable(error.slice(0, errorLengthMax)), count };
}

function ofOperation(f: string, isCustom: boolean, run: ClaimRun): Evidence {
  const served = run.timeline.served.filter((end) => end.f === f);
  const witnesses = served.length;
  const evidence = { witnesses, shown: `${formatCount(witnesses)} served`, lacking: "" };
  if (served.some(({ type }) => type === "ok"))
    return { ...evidence, gaps: onlyRejected(served, run) };
  const own = run.timeline.exchanges.filter(({ call }) => call.f === f);
  if (witnesses > 0)
    return { ...evidence, gaps: [...onlyRejected(served, run), ...neverAcknowledged(own, run)] };
  const error = own.findLast(({ end }) => end?.error !== undefined)?.end?.error;
  const why =
    error === undefined
      ? "It was never sent. Raise its `weight`, and check that the values that it takes `from` other operations exist"
      : `The last error was "${error.slice(0, errorLengthMax)}"`;
  const text = `no ${f} operation was served. ${why}`;
  // The claim on the load explains a built-in operation that fails together with all others.
  const never: Gap = { code: `never-served:${f}`, text, speed: "too-little", isEcho: !isCustom };
  const isOwed = isCustom || (run.isRealCluster && whileCalm(own, run).length >= attemptsMin);
  return { ...evidence, lacking: text, gaps: isOwed ? [never] : [] };
}

/** A store that cannot write can still reject a conditional write. */
function neverAcknowledged(own: readonly Exchange[], { isRealCluster }: ClaimRun): Gap[] {
  const ends = own.flatMap(({ call, end }) => (isReadOnly(call) || call.custom ? [] : (end ?? [])));
  const rejected = ends.filter(isServed).length;
  if (!isRealCluster || rejected < rejectionsMin) return [];
  const errors = groupBy(ends, ({ error }) => error).sort((a, b) => b.length - a.length);
  const counts = errors.map(
    (all) => `${formatCount(all.length)} "${all[0].error?.slice(0, errorLengthMax)}"`,
  );
  const text = `no ${ends[0]?.f} operation was acknowledged. They ended with ${firstFew(counts)}`;
  return [{ code: `never-acknowledged:${ends[0]?.f}`, text }];
}
