// Finds the legal state that is most favourable to a trial, and rules on each difference from it.
import { compareStates } from "../compare/compare-states.ts";
import { legalControls, type Observed, orderOf } from "../compare/controls.ts";
import { type Difference, damageOf } from "../compare/differences.ts";
import { hiddenDifferences } from "../compare/hidden-differences.ts";
import { maskedChanges } from "../compare/masked-changes.ts";
import { responseDifferences } from "../compare/responses.ts";
import { hasFailed } from "../lines.ts";
import { isItem, nameOf, placesIn } from "../normalize/places.ts";
import { textOf } from "../normalize/values.ts";
import { isAcceptedByRule } from "./accept-rules.ts";
import { isCompletedByRetry, isTotalOf } from "./best-effort.ts";
import { doubtAbout } from "./doubts.ts";
import { type Labelled, labelled } from "./labels.ts";
import { lossesIn } from "./losses.ts";
import { failedOperation, hasNewGaps, isHalfway } from "./partial-writes.ts";
import { isSign, signsIn } from "./recorded-failures.ts";
import {
  acceptsPartial,
  findingName,
  isInBaseline,
  isKnownFinding,
  resultName,
} from "./result-names.ts";
import type { Ground, Scene } from "./scene.ts";
import { type Code, codeOf, type Outcome, table } from "./table.ts";

export type Ruling = {
  readonly difference: Labelled;
  readonly code: Code;
  readonly outcome: Outcome | "accepted";
  /** The name of its result, which a baseline can list. */
  readonly name: string;
  readonly advice: string;
};

/** The worst ruling comes first. */
export type Reading = { readonly scene: Scene; readonly rulings: readonly Ruling[] };

const grades = { accepted: 1, warning: 1, undecided: 2, finding: 3 } as const;

export function isOpen({ outcome }: Ruling): boolean {
  return grades[outcome] > 1;
}

/** Whether a ruling says how far the operation got. Its feeds, its outside effects and the shared numbers do not. */
function isOfOperation(one: Ruling, { trial }: Scene): boolean {
  const { isChange, isCounted } = trial.reads[one.difference.read] ?? {};
  const isAside = ["missing-entry", "stray-effect"].includes(one.code) || isChange;
  return !isAside && !(isCounted && one.code === "possible-repeat");
}

/** Undefined if no control can be compared with the trial. */
export function judge(trial: Observed, ground: Ground): Reading | undefined {
  const readings = readingsOf(trial, ground);
  const [best] = readings;
  if (best === undefined) return undefined;
  if (gradeOf(best) < grades.finding) {
    const tied = readings.filter((one) => gradeOf(one) === gradeOf(best));
    return ranked(tied.map(withHidden))[0];
  }
  const [other] = trial.calls.some(({ isAmbiguous }) => isAmbiguous)
    ? readingsOf(unacknowledged(trial), ground)
    : [];
  const mayHaveFailed = other && gradeOf(other) < grades.finding;
  return mayHaveFailed ? read({ ...best.scene, mayHaveFailed }) : best;
}

/** Adds the rulings on the responses, which no legal state can excuse. */
export function withResponses({ scene, rulings }: Reading, ground: Ground): Reading {
  const own = responseDifferences(scene.trial, ground).map((one) => ruleOn(one, scene));
  return worstFirst(scene, [...rulings, ...own]);
}

/** The trial if its ambiguous responses were errors. */
export function unacknowledged(trial: Observed): Observed {
  const calls = trial.calls.map((one) =>
    one.isAmbiguous ? { ...one, outcome: "error" as const } : one,
  );
  return { ...trial, calls };
}

/** A read that fails on only one side was not compared, so it may hide a difference. */
export function failsAlike({ scene: { trial, nearest }, rulings }: Reading): boolean {
  return Object.entries(trial.reads).every(
    ([read, seen]) =>
      hasFailed(seen) === hasFailed(nearest.reads[read] ?? seen) ||
      rulings.some(({ code }) => code === "unreadable-data"),
  );
}

function readingsOf(trial: Observed, ground: Ground): Reading[] {
  const legal = legalControls(trial, ground);
  // After a fault, only what the operation found is certain. In a race, so is what the acknowledged calls wrote.
  const losses = lossesIn(trial, ground.hasFault ? ground.learned.controls : legal, ground);
  const scenes = legal.map((nearest): Scene => {
    const differences = compareStates(trial, nearest, ground.learned, ground.isIgnored).filter(
      ({ read }) => !(trial.reads[read]?.promisedBy && isCompletedByRetry(trial, ground)),
    );
    const signs = ground.hasFault && differences[0] ? signsIn(trial, nearest, ground) : [];
    return { ...ground, trial, nearest, differences, signs, losses };
  });
  const equal = scenes.filter(({ differences }) => differences.length === 0);
  const readings = ranked((equal[0] ? equal : scenes).map(read));
  const [best] = readings;
  const partial = best && openIn(best)[0] && failedOperation(best.scene);
  if (!partial) return readings;
  const isBeyond = (one: Ruling) =>
    isOpen(one) && isOfOperation(one, best.scene) && !isHalfway(one.difference, scenes);
  if (!readings.some(({ rulings }) => rulings.some(isBeyond)))
    return ranked(scenes.map((scene) => read({ ...scene, partial })));
  if (!acceptsPartial(partial, ground.plan)) return readings;
  // The report must not lead with a difference that the user accepts.
  return readings.map(({ scene, rulings }) =>
    worstFirst(scene, [...rulings.filter(isBeyond), ...rulings.filter((one) => !isBeyond(one))]),
  );
}

function read(scene: Scene): Reading {
  const first = scene.differences.map((one) => ruleOn(one, scene));
  const rulings = first.map((one) => leaderOf(one, first, scene) ?? one);
  const doubted = rulings.filter(({ code }) => code === "gave-up" || code === "new-value");
  // The signs lead, also from inside a new item. They form one result with the undone work that they may explain.
  const code = doubted.some((one) => one.code === "gave-up") ? "gave-up" : "new-value";
  const signs = (doubted[0] ? scene.signs : []).map((one) => ruleOn(one, scene, code));
  const isUndone = (one: Ruling) => signs[0] && one.code === "missing-entry" && isOpen(one);
  const rest = rulings
    .filter((one) => !doubted.includes(one) || !isSign(one.difference, scene))
    .map((one) =>
      code === "gave-up" && isUndone(one) ? ruleOn(one.difference, scene, code) : one,
    );
  return worstFirst(scene, [...signs, ...rest]);
}

function ruleOn(given: Difference, scene: Scene, chosen?: Code): Ruling {
  const difference = labelled(given, scene);
  const code = chosen ?? codeOf(difference, scene);
  const name = resultName(difference, code, scene);
  const { outcome } = table[code];
  const advice = (code === "unclear-state" && doubtAbout(difference, scene)) || table[code].advice;
  const ruling = { difference, code, name, advice, outcome };
  const { trial, plan, partial } = scene;
  const isPart = code === "missing-entry" || isOfOperation(ruling, scene);
  const isAccepted =
    isAcceptedByRule(difference, code, scene) ||
    (!difference.source && acceptsPartial(partial, plan) && isPart) ||
    isInBaseline(name, plan) ||
    isKnownFinding(findingName(difference, scene), damageOf(difference), trial, plan);
  return isAccepted ? { ...ruling, outcome: "accepted" } : ruling;
}

/** A difference shares the result of another if it only follows that one. */
function leaderOf(own: Ruling, all: readonly Ruling[], scene: Scene): Ruling | undefined {
  const { difference } = own;
  const entries = all.filter(
    ({ difference: one, code, outcome }) =>
      one.read === difference.read &&
      isItem(one) &&
      (["missing-entry", "possible-repeat"].includes(code) ||
        (code === "repeated-data" && outcome === "accepted")),
  );
  // Another read shows the same field of an accepted finding.
  const isSame = ({ difference: one, code, outcome }: Ruling) =>
    outcome === "accepted" &&
    code === own.code &&
    one.read !== difference.read &&
    !isItem(one) &&
    nameOf(one) === nameOf(difference) &&
    textOf([...one.expected, ...one.observed]) ===
      textOf([...difference.expected, ...difference.observed]);
  const leader = isTotalOf(
    difference,
    entries.map((one) => one.difference),
    scene,
  )
    ? entries[0]
    : all.find((one) => own.outcome === "finding" && one.difference.path[0] && isSame(one));
  return leader && { ...leader, difference };
}

/** Adds the differences that matter only if the trial is no finding. */
function withHidden({ scene, rulings }: Reading): Reading {
  const { trial, nearest, learned, losses, partial } = scene;
  const states = learned.controls.map(({ state }) => state);
  const equals = learned.orders.get(orderOf(nearest)) ?? [];
  // A message to a stand-in may mention data, but is no place for it.
  const isEntry = (one: Difference) => isItem(one) && !trial.reads[one.read]?.promisedBy;
  const hasVanished = ({ difference, code }: Ruling) =>
    code === "missing-entry"
      ? isEntry(difference) && losses.isInNeither(difference, nearest.state, true)
      : code !== "stray-effect" &&
        !trial.reads[difference.read]?.isChange &&
        difference.label === "not applied" &&
        losses.isInNeither(difference, nearest.state, false);
  const moved = rulings.filter(
    (one) =>
      ((scene.hasFault || partial) && hasVanished(one)) ||
      (partial && hasNewGaps(one.difference, trial.state, states)),
  );
  const hidden = [
    ...hiddenDifferences(trial, nearest, learned, scene.isExempt),
    ...placesIn(nearest.state).flatMap((one) => maskedChanges(one, trial, equals, scene.isIgnored)),
    ...moved.map(({ difference }): Difference => ({ ...difference, source: "move" })),
  ];
  const others = rulings.filter((one) => one.code !== "missing-entry" || !moved.includes(one));
  return worstFirst(scene, [...hidden.map((one) => ruleOn(one, scene)), ...others]);
}

export function openIn({ scene, rulings }: Reading): Ruling[] {
  return rulings.filter((one) => isOpen(one) && isOfOperation(one, scene));
}

function worstFirst(scene: Scene, rulings: readonly Ruling[]): Reading {
  return { scene, rulings: rulings.toSorted((a, b) => grades[b.outcome] - grades[a.outcome]) };
}

function ranked(readings: readonly Reading[]): Reading[] {
  return readings.toSorted(
    (a, b) =>
      gradeOf(a) - gradeOf(b) ||
      distanceOf(a) - distanceOf(b) ||
      doubtsIn(a) - doubtsIn(b) ||
      Number(failsAlike(b)) - Number(failsAlike(a)),
  );
}

function gradeOf({ rulings: [worst] }: Reading): number {
  return worst ? grades[worst.outcome] : 0;
}

function doubtsIn({ rulings }: Reading): number {
  return rulings.filter(({ code, outcome }) => code === "odd-response" || outcome === "undecided")
    .length;
}

/** A half-made object is one difference from the state without it, but the whole object shows what it lacks. */
function distanceOf(reading: Reading): number {
  const { scene } = reading;
  const open = openIn(reading).map(({ difference }) => difference);
  const isMade =
    scene.nearest.calls.length === 0 && open.some((one) => damageOf(one) === "extra-effect");
  return isMade ? Number.MAX_SAFE_INTEGER : open.length;
}
