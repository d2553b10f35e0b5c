import { type CheckPart, checkers } from "porcupine-ts";
import { kindsRequested } from "../../../../nemesis/plan/fault-kinds.ts";
import { claimOfCheck } from "../../../../reports/claims/claims-of.ts";
import type { AssertionResult, CheckerResult } from "../../../../reports/result.ts";
import { checkName } from "../../../../reports/wording/check-name.ts";
import { formatCount } from "../../../../reports/wording/describe.ts";
import { customCheckOf } from "../../../../workloads/src/custom-check.ts";
import type { CheckSpec } from "../../../../workloads/src/workload.ts";
import {
  type ClaimPlan,
  type ClaimRun,
  type Entry,
  type Family,
  moreLoad,
  requiredIf,
} from "./family.ts";
import { uncheckedClaims } from "./unchecked.ts";

// A claim is something that a run should show. These say that each check passed and had something to examine. A part is one
// aspect of a check, and its witnesses count how often the run tested it. A gap says why a claim was not tested.

/** One claim for each check, and for each part of one. */
export const checkClaims: Family = {
  list(plan) {
    const specs = plan.workload.check;
    const own = numbered(specs.map(nameOf)).flatMap((name, at) => {
      const { checker, options } = specs[at] as CheckSpec;
      const { needsLiveness, parts } = checkers[checker] ?? {};
      const isCertain = !(needsLiveness && plan.mayExceedLimits);
      const ofParts = (parts?.(options) ?? []).map((part) =>
        partEntry(name, part, isAsked(part, plan)),
      );
      const compares = parts?.(options).some(({ required }) => required === "several-nodes");
      return [
        checkEntry(name, isCertain),
        ...ofParts,
        ...(compares ? behindEntry(name, plan) : []),
      ];
    });
    return [...own, ...uncheckedClaims(plan)];
  },
  // The system and the run bring further checks, such as those of traces and exits.
  discover: ({ checks }) => [
    ...(checks.length === 0 ? [noCheck] : []),
    ...numbered(checks.map(checkName)).flatMap((name, at) => [
      // A note of Maelstrom's rules is a caveat, and proves nothing itself.
      ...(checks[at]?.checker === "note" ? [] : [checkEntry(name, true)]),
      ...(checks[at]?.parts ?? []).map((part) => partEntry(name, part, part.required === "always")),
    ]),
    ...checks.flatMap(({ assertions = [] }) => assertions.map(assertionEntry)),
  ],
};

function nameOf(spec: CheckSpec): string {
  return customCheckOf(spec)?.name ?? checkName({ checker: spec.checker, stats: spec.options });
}

/** A workload may use a checker twice. */
function numbered(names: readonly string[]): string[] {
  return names.map((name, at) => {
    const earlier = names.slice(0, at).filter((other) => other === name).length;
    return earlier === 0 ? name : `${name} #${earlier + 1}`;
  });
}

function resultOf(name: string, { checks }: ClaimRun): CheckerResult | undefined {
  return checks[numbered(checks.map(checkName)).indexOf(name)];
}

function checkEntry(check: string, isCertain: boolean): Entry {
  const claim = { id: `check/${check}`, text: `the ${check} check`, source: "`check`", check };
  const none = { witnesses: 0, shown: "", lacking: "the faults exceeded what the system survives" };
  return {
    ...claim,
    need: requiredIf(isCertain),
    settle(run) {
      const result = resultOf(check, run);
      if (result === undefined)
        return run.liveness ? { ...none, lacking: `${claim.text} did not run` } : none;
      // The parts have their own claims.
      const own = (result.verdict === "valid" && result.bareSummary) || result.summary;
      if (result.verdict !== "vacuous") return claimOfCheck({ ...result, summary: own });
      const { checker, summary, assertions } = result;
      const advice =
        checkers[checker]?.advice ?? moreLoad(run, "Set a longer `duration`, or add `clients`");
      // The summary of the assertions already says what to change.
      const text = `${check}: ${assertions ? summary : `${summary}. ${advice}`}`;
      const gap = { code: `check:${checker}`, text, speed: "too-little", isEcho: true } as const;
      return { ...none, gaps: [gap] };
    },
  };
}

function isAsked(
  { required }: CheckPart,
  { topology, workload, mayExceedLimits }: ClaimPlan,
): boolean {
  const entryCount = topology.entry?.length ?? workload.nodes;
  if (mayExceedLimits || required === undefined) return false;
  if (required === "faults") return kindsRequested(workload.nemesis, []).length > 0;
  return required === "always" || entryCount > 1;
}

/** Gateways that read from the same replica agree, whatever the other replicas hold. */
function behindEntry(check: string, { topology: { entry, roles = {} } }: ClaimPlan): Entry[] {
  const hidden = Object.keys(roles).filter(
    (role) => entry && !roles[role]?.some((node) => entry.includes(node)),
  );
  const text = `a comparison of the ${hidden.join(" and ")} nodes`;
  const source = "clients read only through the `entry` nodes";
  return hidden.length === 0
    ? []
    : [{ id: `check/${check}/behind-entry`, text, need: "excluded", source, check }];
}

function partEntry(check: string, part: CheckPart, isRequired: boolean): Entry {
  const { name, text } = part;
  return {
    id: `check/${check}/${name}`,
    text,
    need: requiredIf(isRequired),
    source: "`check`",
    check,
    settle(run) {
      const result = resultOf(check, run);
      const witnesses = result?.witnesses?.[name] ?? 0;
      const { lacking } = result?.parts?.find((one) => one.name === name) ?? part;
      return { witnesses, shown: `${text} (${formatCount(witnesses)})`, lacking };
    },
  };
}

function assertionEntry({ kind, message, status }: AssertionResult): Entry {
  const claim = {
    id: `check/assertions/${kind}:${message}`,
    text: `the assertion "${message}"`,
    need: "optional",
    source: "an assertion of the system",
    check: "assertions",
  } as const;
  if (status === "failed")
    return { ...claim, settle: () => ({ ...claim, status: "violated", reason: "it failed" }) };
  const lacking = kind === "sometimes" ? "never true" : "never reached";
  return {
    ...claim,
    settle: () => ({ witnesses: Number(status === "passed"), shown: "passed", lacking }),
  };
}

const anyCheck = { id: "check", text: "the checks", need: "required", source: "`check`" } as const;
const noCheck: Entry = {
  ...anyCheck,
  settle: () => ({ ...anyCheck, status: "undecided", reason: "no check reached a verdict" }),
};
