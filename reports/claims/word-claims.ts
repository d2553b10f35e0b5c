import { checkers } from "porcupine-ts";
import { isOfTrials } from "../explanation/by-checker/trial-view.ts";
import { groupBy } from "../group-by.ts";
import { capitalized, firstFew, formatCount, plural, printable } from "../wording/describe.ts";
import { type ClaimStatus, familyOf, isMissing, type SettledClaim } from "./claim.ts";

// Words a run's claims: what it should show, such as a failover. A claim's family is the first part of its id, such as `failover`
// in `failover/shard:b`. The family `complete` has the claims that the run as a whole was complete.

/** One line of the list of claims. `optional` is an optional claim that was not tested. */
export type ClaimLine = {
  readonly status: ClaimStatus | "optional";
  readonly label: string;
  readonly text: string;
};

export type WordedClaims = {
  /** The claims that held, grouped, and then the others. */
  readonly lines: readonly ClaimLine[];
  /** `11 of 12 required claims held`. */
  readonly tally: string;
  /** The excluded claims, with the settings that exclude them. Null if there are none. */
  readonly excluded: string | null;
};

/** The verdict whose mark and colour a status has. */
export const claimTones = {
  held: "valid",
  violated: "invalid",
  undecided: "unknown",
  untested: "vacuous",
  optional: "optional",
} as const;

type Held = Extract<SettledClaim, { status: "held" }>;
type Untested = Extract<SettledClaim, { status: "untested" }>;

/** Words the claims for the terminal, Markdown and HTML. */
export function wordClaims(claims: readonly SettledClaim[]): WordedClaims {
  // An undecided claim keeps the run from passing, even if it is optional.
  const required = claims.filter(
    ({ need, status }) => need === "required" || status === "undecided",
  );
  const heldCount = required.filter(({ status }) => status === "held").length;
  const untested = claims.filter((claim) => claim.status === "untested");
  // The first claim of a check speaks for the others.
  const failed = groupBy(claims, ({ id, check, status }) => `${check ?? id} ${status}`).flatMap(
    ([claim]) =>
      claim.status === "violated" || claim.status === "undecided"
        ? { status: claim.status, label: labelOf(claim), text: claim.reason }
        : [],
  );
  const open = untested.filter(({ need }) => need !== "excluded");
  const isBroken = failed.some(({ status }) => status === "violated");
  const lines = [...heldLines(claims), ...failed, ...(isBroken ? brief(open) : advised(open))];
  const excluded = groupBy(
    untested.filter(({ need }) => need === "excluded"),
    ({ source }) => source,
  ).map((all) => `${namesOf(all)} (${all[0].source})`);
  return {
    lines: lines.map((line) => ({ ...line, text: printable(line.text) })),
    tally: `${formatCount(heldCount)} of ${plural(required.length, "required claim")} ${wordForHeld(claims)}`,
    excluded: excluded.length === 0 ? null : printable(excluded.join("; ")),
  };
}

/** In an exploration, to "hold" means to pause a call, so its report says that claims "passed". */
export function wordForHeld(claims: readonly SettledClaim[]): string {
  return claims.some(({ check = "" }) => isOfTrials({ checker: check })) ? "passed" : "held";
}

/** Sentences for a one-line summary, without their periods: what limits the whole run, and the other untested claims. */
export function untestedInWords(claims: readonly SettledClaim[]): string[] {
  const untested = claims.filter((claim) => claim.status === "untested");
  const limits = untested.filter((claim) => familyOf(claim) === "complete");
  const others = untested.filter((claim) => !limits.some(({ reason }) => reason === claim.reason));
  const names = others.length === 0 ? [] : [`Not tested: ${namesOf(others)}`];
  return [...limits.map(({ reason }) => capitalized(reason)), ...names];
}

function namesOf(claims: readonly SettledClaim[]): string {
  return firstFew([...new Set(claims.map(({ text }) => text))]);
}

/** That the run was complete goes without saying. */
function heldLines(claims: readonly SettledClaim[]): ClaimLine[] {
  const held = claims.filter((claim) => claim.status === "held");
  return groupBy(held, heldLabelOf).flatMap((all): ClaimLine[] => {
    const text = familyOf(all[0]) === "complete" ? "" : evidenceOf(all, claims);
    return text === "" ? [] : [{ status: "held", label: heldLabelOf(all[0]), text }];
  });
}

const sharedLabel = "other checks";

/** The checks that every workload has share a line. The claims on recovery and the load have their figures. */
function heldLabelOf(claim: SettledClaim): string {
  const { needsLiveness, onlyCounts, needsWholeLoad } = checkers[labelOf(claim)] ?? {};
  const isShared = needsLiveness || onlyCounts || claim.id === "check/availability";
  return familyOf(claim) === "check" && isShared && !needsWholeLoad ? sharedLabel : labelOf(claim);
}

function labelOf(claim: Pick<SettledClaim, "id" | "check">): string {
  const family = familyOf(claim);
  return claim.check ?? (["fault", "situation"].includes(family) ? `${family}s` : family);
}

/** Claims about one of many, such as `failover/shard:b`, are counted. */
function evidenceOf(held: readonly [Held, ...Held[]], all: readonly SettledClaim[]): string {
  const [first] = held;
  if (familyOf(first) === "situation") return held.map(({ text }) => text).join(", ");
  // The main claim of a family speaks for its details, except for the contention of the load.
  const whole = held.filter((claim) =>
    [familyOf(claim), `check/${claim.check}`, "load/contention"].includes(claim.id),
  );
  const kinds = held.flatMap(({ id, witnesses }) => {
    const [, kind] = /^fault\/([^/:]+)$/.exec(id) ?? [];
    return kind === undefined ? [] : `${witnesses} ${kind}`;
  });
  const sorts = groupBy(
    all.filter((claim) => familyOf(claim) === familyOf(first) && claim.need !== "excluded"),
    sortOf,
  ).flatMap((same) => {
    const count = held.filter((claim) => same.includes(claim)).length;
    const sort = sortOf(same[0]);
    return sort === null || count === 0 ? [] : `${count} of ${plural(same.length, sort)}`;
  });
  if (heldLabelOf(first) === sharedLabel) return [...new Set(held.map(labelOf))].join(", ");
  const texts =
    kinds.length > 0 ? [`${kinds.join(", ")} took effect`] : whole.map(({ evidence }) => evidence);
  return [...texts, sorts.join(", ")].filter(Boolean).join("; ");
}

/** `shard` for `failover/shard:b`. Null for a claim that is not one of many. */
function sortOf({ id }: SettledClaim): string | null {
  return /^(?!check)[a-z-]+\/([a-z]+):/.exec(id)?.[1] ?? null;
}

/** Claims with the same reason share a line. */
function advised(untested: readonly Untested[]): ClaimLine[] {
  const [missing = [], optional = []] = [true, false].map((is) =>
    groupBy(
      untested.filter((claim) => isMissing(claim) === is),
      ({ reason }) => reason,
    ),
  );
  const isExplained = ({ reason }: Untested) => missing.some(([one]) => one.reason === reason);
  return [
    ...missing.map(([first, ...others]) => ({
      status: "untested" as const,
      // The reason of a check names it.
      label: labelOf({ id: (others.find((one) => familyOf(one) === "complete") ?? first).id }),
      text: first.reason,
    })),
    ...optional
      .filter(([first]) => !isExplained(first))
      .map((all) => ({
        status: "optional" as const,
        label: labelOf(all[0]),
        text: `${namesOf(all)} (optional): ${all[0].reason}`,
      })),
  ];
}

/** A run with a finding needs no advice on how to find more. A missing declaration may change how the finding reads. */
function brief(untested: readonly Untested[]): ClaimLine[] {
  const isEnd = (claim: Untested) => familyOf(claim) === "complete";
  const others = untested.filter((claim) => !isEnd(claim) && isMissing(claim) && !claim.check);
  const line = { status: "untested" as const, label: "not tested", text: namesOf(others) };
  return [
    ...advised(untested.filter(({ id, code }) => id === "complete" || code === "undeclared")),
    ...(others.length === 0 ? [] : [line]),
  ];
}
