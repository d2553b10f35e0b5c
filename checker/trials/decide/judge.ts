// Finds the legal state that is most favourable to a trial, and rules on each difference from it.
import { compareStates } from "../compare/compare-states.ts";
import { legalControls, type Observed } from "../compare/controls.ts";
import { type Difference, damageOf, growthOf } from "../compare/differences.ts";
import { hiddenDifferences } from "../compare/hidden-differences.ts";
import { hasFailed } from "../lines.ts";
import { isInList, isItem, valuesAt } from "../normalize/places.ts";
import { numberOf } from "../normalize/values.ts";
import { isAcceptedByRule } from "./accept-rules.ts";
import { type Labelled, labelled } from "./labels.ts";
import { lossesIn } from "./losses.ts";
import { failedOperation, hasNewGaps, isHalfway } from "./partial-writes.ts";
import { isSign, signsIn } from "./recorded-failures.ts";
import { isInBaseline, isKnownFinding, resultName } from "./result-names.ts";
import type { Ground, Scene } from "./scene.ts";
import { type Code, codeOf, type Outcome, table } from "./table.ts";

export type Ruling = {
  readonly difference: Labelled;
  readonly code: Code;
  readonly outcome: Outcome | "accepted";
  /** The name of its result, which a baseline can list. */
  readonly name: string;
};

/** The worst ruling comes first. */
export type Reading = { readonly scene: Scene; readonly rulings: readonly Ruling[] };

const grades = { accepted: 1, warning: 1, undecided: 2, finding: 3 } as const;

export function isOpen({ outcome }: Ruling): boolean {
  return grades[outcome] > 1;
}

/** Undefined if no control can be compared with the trial. */
export function judge(trial: Observed, ground: Ground): Reading | undefined {
  const readings = readingsOf(trial, ground);
  const [best] = readings;
  if (best === undefined) return undefined;
  if (gradeOf(best) < grades.finding) {
    const tied = readings.filter((one) => gradeOf(one) === gradeOf(best));
    return withBaseline(ranked(tied.map(withHidden))[0] as Reading);
  }
  const [other] = trial.calls.some(({ isAmbiguous }) => isAmbiguous)
    ? readingsOf(unacknowledged(trial), ground)
    : [];
  const mayHaveFailed = other && gradeOf(other) < grades.finding;
  return withBaseline(mayHaveFailed ? read({ ...best.scene, mayHaveFailed }) : best);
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
  const legal = legalControls(trial, ground.pair, ground.learned);
  // After a fault, only what the operation found is certain. In a race, so is what the acknowledged calls wrote.
  const losses = lossesIn(trial, ground.hasFault ? ground.learned.controls : legal, ground);
  const scenes = legal.map((nearest): Scene => {
    const differences = compareStates(trial, nearest, ground.learned, ground.isIgnored);
    const signs = ground.hasFault && differences[0] ? signsIn(trial, nearest, ground) : [];
    return { ...ground, trial, nearest, differences, signs, losses };
  });
  const equal = scenes.filter(({ differences }) => differences.length === 0);
  const readings = ranked((equal[0] ? equal : scenes).map(read));
  const partial = readings[0]?.rulings.some(isOpen) && failedOperation(readings[0].scene);
  const open = partial ? readings.flatMap(({ rulings }) => rulings.filter(isOpen)) : [];
  if (!partial || !open.every(({ difference }) => isHalfway(difference, scenes))) return readings;
  return ranked(scenes.map((scene) => read({ ...scene, partial })));
}

function read(scene: Scene): Reading {
  const first = scene.differences.map((one) => ruleOn(one, scene));
  const rulings = first.map((one) => entryCountedBy(one, first, scene) ?? one);
  const doubted = rulings.filter(({ code }) => code === "gave-up" || code === "new-value");
  // The signs lead, also from inside a new item. They form one result with the undone work that they may explain.
  const code = doubted.some((one) => one.code === "gave-up") ? "gave-up" : "new-value";
  const signs = (doubted[0] ? scene.signs : []).map((one) => ruleOn(one, scene, code));
  const rest = rulings.filter((one) => !doubted.includes(one) || !isSign(one.difference, scene));
  return worstFirst(scene, [...signs, ...rest]);
}

function ruleOn(given: Difference, scene: Scene, chosen?: Code): Ruling {
  const difference = labelled(given, scene);
  const code = chosen ?? codeOf(difference, scene);
  const name = resultName(difference, code, scene);
  const { outcome } = table[code];
  const isAccepted =
    isAcceptedByRule(difference, code, scene) ||
    (outcome !== "finding" && isInBaseline(name, scene.plan)) ||
    (!difference.source && isInBaseline(`partial-write, ${scene.partial}`, scene.plan));
  return { difference, code, name, outcome: isAccepted ? "accepted" : outcome };
}

/** The total in the envelope of a list shares the result of that list's entries, if it only follows them. */
function entryCountedBy(total: Ruling, all: readonly Ruling[], scene: Scene): Ruling | undefined {
  const { difference } = total;
  if (isInList(difference) || damageOf(difference) !== "wrong-number") return undefined;
  const entries = all.filter(
    ({ difference: one, code, outcome }) =>
      one.read === difference.read &&
      isItem(one) &&
      (["best-effort", "repeated-entry"].includes(code) ||
        (code === "repeated-data" && outcome === "accepted")),
  );
  const growth = entries.reduce((sum, one) => sum + growthOf(one.difference), 0);
  const [old, due, seen] = [
    numberOf(valuesAt(scene.before, difference)),
    numberOf(difference.expected),
    numberOf(difference.observed),
  ];
  const follows = seen - due === growth || (growth < 0 && (seen - old) * (due - seen) >= 0);
  return follows && entries[0] ? { ...entries[0], difference } : undefined;
}

/** Adds the differences that matter only if the trial is no finding. */
function withHidden({ scene, rulings }: Reading): Reading {
  const { trial, nearest, learned, losses, partial } = scene;
  const states = learned.controls.map(({ state }) => state);
  const hasVanished = ({ difference, code }: Ruling) =>
    code === "best-effort"
      ? isItem(difference) && losses.isInNeither(difference, nearest.state, true)
      : difference.label === "not applied" && losses.isInNeither(difference, nearest.state, false);
  const moved = rulings.filter(
    (one) =>
      ((scene.hasFault || partial) && hasVanished(one)) ||
      (partial && hasNewGaps(one.difference, trial.state, states)),
  );
  const hidden = [
    ...hiddenDifferences(trial, nearest, learned, scene.isExempt),
    ...moved.map(({ difference }): Difference => ({ ...difference, source: "move" })),
  ];
  const others = rulings.filter((one) => one.outcome !== "warning" || !moved.includes(one));
  return worstFirst(scene, [...hidden.map((one) => ruleOn(one, scene)), ...others]);
}

/** A finding is named after its worst difference, so its entry in a baseline accepts the whole trial. */
function withBaseline(reading: Reading): Reading {
  const { scene, rulings } = reading;
  const [lead] = rulings;
  if (lead?.outcome !== "finding") return reading;
  const isKnown = isKnownFinding(lead.name, damageOf(lead.difference), scene.trial, scene.plan);
  return isKnown ? { scene, rulings: [{ ...lead, outcome: "accepted" }] } : reading;
}

function worstFirst(scene: Scene, rulings: readonly Ruling[]): Reading {
  return { scene, rulings: rulings.toSorted((a, b) => grades[b.outcome] - grades[a.outcome]) };
}

function ranked(readings: readonly Reading[]): Reading[] {
  return readings.toSorted(
    (a, b) =>
      gradeOf(a) - gradeOf(b) ||
      distanceOf(a) - distanceOf(b) ||
      Number(failsAlike(b)) - Number(failsAlike(a)),
  );
}

function gradeOf({ rulings: [worst] }: Reading): number {
  return worst ? grades[worst.outcome] : 0;
}

/** A half-made object is one difference from the state without it, but the whole object shows what it lacks. */
function distanceOf({ scene, rulings }: Reading): number {
  const open = rulings.filter(isOpen).map(({ difference }) => difference);
  const isMade =
    scene.nearest.calls.length === 0 && open.some((one) => damageOf(one) === "extra-effect");
  return isMade ? Number.MAX_SAFE_INTEGER : open.length;
}
