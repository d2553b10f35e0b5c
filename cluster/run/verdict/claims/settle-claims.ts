// A claim is something that a run should show, such as a failover. Each family lists its claims from what was known before
// the first fault, so a run cannot pass by doing less. The evidence then settles each claim as `held`, `violated`, `undecided`
// or `untested`, and `verdictOf` derives the verdict from the claims alone.
//
// Take a schedule that kills the leader and waits for a failover. It makes the claim `failover` required. If n2 takes over and
// serves a write during the kill, that is a witness, and the claim holds. If no node does, the claim is `untested`, and its gap
// says what to change. The run is then `vacuous`, even if every checker has passed.

import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { entriesOf, schedulesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import { hasLimits } from "../../../../nemesis/plan/fault-limits.ts";
import { isMissing, type SettledClaim, verdictOf } from "../../../../reports/claims/claim.ts";
import { leadershipIn } from "../evidence/exercised.ts";
import { checkClaims } from "./checks.ts";
import { completeClaims, earlyEnd } from "./complete.ts";
import { contentionClaims } from "./contention.ts";
import { damageClaims } from "./damage.ts";
import { failoverClaims } from "./failover.ts";
import type { ClaimPlan, ClaimRun, Entry, Family, Gap } from "./family.ts";
import { targetClaims } from "./fault-targets.ts";
import { faultClaims } from "./faults.ts";
import { lastWriteClaims } from "./last-write.ts";
import { loadClaims } from "./load.ts";
import { operationClaims } from "./operations.ts";
import { readBackClaims } from "./read-back.ts";
import { recoveryClaims } from "./recovery.ts";
import { situationClaims } from "./situations.ts";
import { stateClaims } from "./states.ts";

/** The first gap is printed with the verdict, so causes go before their consequences. */
const families: readonly Family[] = [
  checkClaims,
  completeClaims,
  loadClaims,
  failoverClaims,
  targetClaims,
  faultClaims,
  damageClaims,
  situationClaims,
  stateClaims,
  recoveryClaims,
  operationClaims,
  contentionClaims,
  readBackClaims,
  lastWriteClaims,
];

/** An exploration has no load and no faults. The parts of its check count what it tested. */
const ofExplorations: readonly Family[] = [checkClaims, completeClaims];

export type Claims = {
  readonly claims: readonly SettledClaim[];
  /** What kept the required claims from holding, each once. */
  readonly gaps: readonly Gap[];
};

type Settled = { readonly claim: SettledClaim; readonly gaps: readonly Gap[] };

/** Lists the claims from what was known before the first fault, and settles each by the evidence. */
export function settleClaims(run: ClaimRun): Claims {
  const plan = planOf(run);
  const entries = new Map<string, Entry>();
  for (const family of run.workload.trials ? ofExplorations : families) {
    for (const entry of family.list(plan))
      if (
        !entries.has(entry.id) ||
        (entry.need === "required" && entries.get(entry.id)?.need !== "required")
      )
        entries.set(entry.id, entry);
    for (const entry of family.discover?.(run) ?? [])
      if (!entries.has(entry.id)) entries.set(entry.id, entry);
  }
  const end = earlyEnd(run);
  const settled = [...entries.values()].map((entry) => settle(entry, run, end));
  const claims = settled.map(({ claim }) => claim);
  const all = settled.flatMap(({ claim, gaps }) => (isMissing(claim) ? gaps : []));
  const causes = [...all.filter(({ isFirst }) => isFirst), ...all.filter(({ isEcho }) => !isEcho)];
  const gaps = causes.length === 0 && verdictOf(claims) === "vacuous" ? all : causes;
  return { claims, gaps: [...new Map(gaps.map((gap) => [gap.text, gap])).values()] };
}

function planOf(run: ClaimRun): ClaimPlan {
  const { ops, records } = run.load;
  const firstNs = Math.min(...records.map(({ injectedAt }) => injectedAt ?? Infinity));
  const count = ops.findIndex(({ time }) => time >= firstNs);
  const beforeFaults = count < 0 ? ops : ops.slice(0, count);
  return {
    ...run,
    beforeFaults,
    leadership: leadershipIn(beforeFaults, run),
    mayExceedLimits: mayExceedLimits(run),
  };
}

/** A recorded schedule has no limits, but only a fault that loses data can exceed them for good. */
function mayExceedLimits({ workload: { nemesis }, isRealCluster }: ClaimRun): boolean {
  return (
    schedulesOf(nemesis).some(({ atlas }) => atlas === "beyond") ||
    entriesOf(nemesis).some(({ fault, given, schedule = nemesis }) => {
      const { erasesData, damagesFiles } = traitsOf(fault);
      return !hasLimits(schedule, isRealCluster) && (erasesData ?? damagesFiles?.(given));
    })
  );
}

/** `end` says why the run ended early. Any other advice would then be wrong. */
function settle({ settle: count, ...claim }: Entry, run: ClaimRun, end: Gap | null): Settled {
  if (count === undefined || claim.need === "excluded")
    return untested(claim, [{ code: "excluded", text: claim.source }]);
  const evidence = count(run);
  if ("status" in evidence) return { claim: { ...evidence, ...claim }, gaps: [] };
  const { witnesses, shown, lacking, underFaults, gaps = [] } = evidence;
  const held = { witnesses, evidence: shown, ...(underFaults && { underFaults }) };
  if (witnesses > 0 && gaps.length === 0)
    return { claim: { ...claim, status: "held", ...held }, gaps };
  if (evidence.isOwed && gaps.length === 0)
    return untested({ ...claim, isOwed: true }, [{ code: "unreached", text: lacking }]);
  if (witnesses === 0 && evidence.excluded)
    return settle({ ...claim, need: "excluded", source: evidence.excluded }, run, end);
  if (evidence.isUndeclared)
    return untested(claim, [{ code: "undeclared", text: lacking, isEcho: true }]);
  if (end !== null) return untested(claim, [end]);
  if (gaps.length > 0) return untested({ ...claim, need: "required" }, gaps);
  return untested(claim, [{ code: `no-witness:${claim.id}`, text: lacking, isEcho: true }]);
}

function untested(claim: Omit<Entry, "settle">, gaps: readonly Gap[]): Settled {
  const reason = [...new Set(gaps.map(({ text }) => text))].slice(0, 3).join(". Also, ");
  return { claim: { ...claim, status: "untested", code: gaps[0]?.code ?? "", reason }, gaps };
}
