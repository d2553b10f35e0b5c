import type { Op } from "porcupine-ts";
import { toStoredName } from "../../../../nemesis/stored-names.ts";
import type { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import type { Claim, Need, SettledClaim } from "../../../../reports/claims/claim.ts";
import type { CheckerResult, Exercised, LongestOutage } from "../../../../reports/result.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import type { CheckedRange, RunEvidence } from "../run-evidence.ts";
import type { RunTerms } from "../run-terms.ts";

// The types that all files in this folder share. A claim is something that a run should show, such as a failover, and a family
// lists related claims. A witness is one occurrence of it. A required claim that does not hold keeps the run from being `valid`.

/** What is known before the first fault. The list of claims depends on nothing else. */
export type ClaimPlan = RunTerms & {
  readonly workload: Workload;
  readonly beforeFaults: readonly Op[];
  /** Who led before the first fault. */
  readonly leadership: Leadership;
  /** Whether the faults may exceed what the system survives, so that the checks may end early. */
  readonly mayExceedLimits: boolean;
};

/** What a run left behind. `ops`, `records` and `timeline` hold only the checked range. */
export type ClaimRun = RunEvidence &
  CheckedRange & {
    readonly checks: readonly CheckerResult[];
    readonly leadership: Leadership;
    readonly exercised: Omit<Exercised, "skipped">;
    readonly outages: readonly LongestOutage[];
  };

/** Something that the run had to show, and did not. `text` says what to change. `code` is the same for all runs with that cause. */
export type Gap = {
  readonly code: string;
  readonly text: string;
  /** Present if a slow machine can be the cause. More load makes up for `too-little` evidence, but not for a `missed` event. */
  readonly speed?: "too-little" | "missed" | undefined;
  /** Set if it explains the gaps of all other claims. */
  readonly isFirst?: boolean;
  /** Set if any other gap also explains this one. */
  readonly isEcho?: boolean;
};

/** A claim holds if it has a witness and no gap. */
export type Evidence = {
  readonly witnesses: number;
  /** What the witnesses show. */
  readonly shown: string;
  /** Why there may be no witness, and what to change. */
  readonly lacking: string;
  /** Set if the system file lacks a declaration, so that the advice holds however the run ends. */
  readonly isUndeclared?: boolean;
  /** Why the deployment ruled the claim out, if only the run could show that. It counts only without a witness. */
  readonly excluded?: string | undefined;
  /** Set if a campaign must have a witness in some run, although this run need not. */
  readonly isOwed?: boolean;
  /** How many of the witnesses came under each kind of fault. */
  readonly underFaults?: Readonly<Record<string, number>>;
  /** A gap makes an optional claim required, because chance did give the run its opportunity. */
  readonly gaps?: readonly Gap[];
};

/** A claim, and how to count its evidence. An excluded claim has none. */
export type Entry = Claim & { readonly settle?: (run: ClaimRun) => Evidence | SettledClaim };

export type Family = {
  list(plan: ClaimPlan): Entry[];
  /** Claims about what appeared later, such as a new shard. Those on the list are ignored. */
  discover?(run: ClaimRun): Entry[];
};

export function requiredIf(isArranged: boolean): Need {
  return isArranged ? "required" : "optional";
}

/** Advice on how to get more requests. The settings of the clients do not apply to a suite. */
export function moreLoad({ hasSuite }: Pick<RunTerms, "hasSuite">, withClients: string): string {
  return hasSuite ? "Make the suite send more requests, or set a longer `duration`" : withClients;
}

export function atSpeed(speed: Gap["speed"], gaps: readonly Gap[]): Gap[] {
  return gaps.map((gap) => ({ speed, ...gap }));
}

/** The code of a gap in one kind of fault, such as `no-effect:kill`. Results and baselines store it. */
export function faultCode(gap: string, fault: string): string {
  return `${gap}:${toStoredName(fault)}`;
}
