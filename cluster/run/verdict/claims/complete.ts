import { lastingOf, staysImpaired } from "../../../../nemesis/verdict/survivable.ts";
import { formatMoment } from "../../../../reports/wording/describe.ts";
import { endedInWarmUp } from "../checks/check-phases.ts";
import {
  type ClaimRun,
  type Entry,
  type Family,
  faultCode,
  type Gap,
  requiredIf,
} from "./family.ts";

const whole = {
  id: "complete",
  text: "the end of the run",
  need: "required",
  source: "every run",
} as const;

/** The claims that the run reached its end, with every fault healed, and that all of it was checked. A gap says why it did not. */
export const completeClaims: Family = {
  list: ({ mayExceedLimits, hasOwnChecks, workload }) => [
    {
      ...whole,
      settle(run) {
        // Its trials so far lack the last snapshots, which alone decide.
        if (workload.trials && run.isInterrupted)
          return { ...whole, status: "undecided", reason: "the run was interrupted" };
        const end = earlyEnd(run);
        const gaps = end === null ? [...notHealed(run), ...nothingChecked(run)] : [end];
        const shown = `the run reached its end${workload.trials ? "" : ", and every fault was healed"}`;
        return { witnesses: run.load.ops.length, shown, lacking: "the history is empty", gaps };
      },
    },
    ...(hasOwnChecks || workload.trials ? [] : [serviceEntry(!mayExceedLimits)]),
  ],
};

/** The checks `availability`, `operations` and `suite` decide whether the system served requests. This claim needs one of them to run. */
function serviceEntry(isOwed: boolean): Entry {
  return {
    id: "complete/service",
    text: "service at the end",
    need: requiredIf(isOwed),
    source: "`faultLimits`",
    settle(run) {
      const own = run.checks.filter(({ checker }) =>
        ["availability", run.hasSuite ? "suite" : "operations"].includes(checker),
      );
      const failed = own.find(({ verdict }) => verdict !== "valid");
      return {
        witnesses: failed ? 0 : own.length,
        shown: "the system served requests after the last heal",
        lacking: failed ? `the ${failed.checker} check did not pass` : whyNoService(run),
      };
    },
  };
}

function whyNoService({ isWhole, safeUntilNs, liveness, load, hasSuite }: ClaimRun): string {
  const advice =
    !hasSuite && load.records.some(({ effect }) => lastingOf(effect) !== null)
      ? ". Every client may have used a node that lost its data, so add `clients`"
      : "";
  if (isWhole && liveness)
    return `the run did not check whether the system served requests at the end${advice}`;
  if (isWhole) return "the faults exceeded what the system survives, so only safety was checked";
  const { forgets, retired = [] } =
    load.records.find(({ injectedAt }) => injectedAt === safeUntilNs)?.effect ?? {};
  return `responses after ${formatMoment(safeUntilNs)} were not checked, because ${(forgets ?? retired).join(" and ")} lost durable state, which the system does not promise to survive`;
}

/** Why the run ended before it could test everything, or null. A gap that is an echo leaves the explanation to a check. */
export function earlyEnd(run: ClaimRun): Gap | null {
  const { stoppedEarly } = run.load;
  if (run.bootFailure !== undefined)
    return { code: "no-boot", text: "the cluster never came up", isEcho: true };
  if (stoppedEarly !== undefined) {
    const text = `the run stopped early, because the live check found an anomaly at ${formatMoment(stoppedEarly.atNs, 1)}. To run the whole schedule, pass --keep-going`;
    return { code: "stopped-early", text, isEcho: true };
  }
  if (run.isPrefix)
    return { code: "prefix", text: "the end of the history is missing", isEcho: true };
  if (run.isInterrupted)
    return { code: "interrupted", text: "the run was interrupted before it had tested enough" };
  const warmUp = endedInWarmUp(run) && run.checks.find(({ checker }) => checker === "warm-up");
  return warmUp
    ? { code: "check:warm-up", text: `warm-up: ${warmUp.summary}`, speed: "too-little" }
    : null;
}

function notHealed({ records }: ClaimRun): Gap[] {
  return records.filter(staysImpaired).map(({ id, fault, evidence }) => ({
    code: faultCode("not-healed", fault),
    text: `${id} could not be healed, so only safety was checked: ${evidence}`,
    speed: "missed",
  }));
}

/** A simulated run is one of many, and its summary says where its checks end. */
function nothingChecked({ isRealCluster, isWhole, records }: ClaimRun): Gap[] {
  if (!isRealCluster || isWhole || records.some(({ effective }) => effective === true)) return [];
  const text =
    "the first fault made a node forget what it had acknowledged, and nothing after that is checked. " +
    "If the system tolerates this on some nodes, add `data-loss` to `survives` in its system file";
  return [{ code: "beyond-limits", text }];
}
