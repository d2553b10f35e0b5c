import type { AnomalyClass } from "../../explanation/anomaly-classes.ts";
import { groupBy } from "../../group-by.ts";
import type { Share } from "../builds/significance.ts";
import { type CampaignSummary, cleanRuns, type Occurrence } from "../campaign-summary.ts";
import { cellKey, describeFindings, namesIn } from "../cells.ts";
import { wilsonInterval } from "../scorecard.ts";
import { chanceOfAbsence } from "./chance-of-absence.ts";
import { findingId, leadingSymptom, mayBe, namesById } from "./name-finding.ts";

// Tracks each finding across campaigns, and decides whether it is new, a regression, more frequent or gone. A `night` is one
// campaign. Its `sightings` are groups of invalid runs with the same cell and symptoms. The runs of one cell differ only in their
// seed.

/** One defect across all campaigns with the same name. */
export type Finding = {
  readonly name: string;
  readonly first: SeenAt;
  readonly last: SeenAt;
  /** The number of campaigns that saw it. */
  readonly nights: number;
  /** The number of runs with this as their main finding. 0 means that it was only ever a secondary finding. */
  readonly runs: number;
  /** The same count for the latest campaign. */
  readonly runsNow: number;
  /** The runs of the latest campaign that show it, also as a secondary finding, among those that could have. */
  readonly now: Share;
  /** The anomaly classes of these runs, each with the start of the campaign that first showed it (ISO 8601). */
  readonly classes: Readonly<{ [name in AnomalyClass]?: string }>;
  /** The other findings of these runs, by name, with their run counts. */
  readonly beside: Readonly<Record<string, number>>;
  /** The rate in each cell in which it was seen, by `cellKey`. */
  readonly cells: Readonly<Record<string, CellRate>>;
  /**
   * The state in the latest campaign. `new`: earlier campaigns exist and none had it. `back`: it had been gone. `worse`:
   * known, at a higher rate. `missing`: not seen, but in too few runs to be sure. `gone`: significantly absent.
   */
  readonly state: "new" | "back" | "worse" | "known" | "missing" | "gone";
  /** The start of the campaign in which it became `gone` (ISO 8601), or null if it may still exist. */
  readonly goneSince: string | null;
};

export type SeenAt = Pick<CampaignSummary, "base" | "startedAt" | "version"> & {
  /** A run that shows it. */
  readonly run: Occurrence;
};

/** Counts since the finding was first seen. Undecided runs and runs with other findings are not counted. */
type CellRate = {
  readonly seen: number;
  /** Valid runs up to the last campaign that saw the finding, and valid runs after that campaign. */
  readonly without: number;
  readonly since: number;
};

/** The findings so far, by name. */
type Known = ReadonlyMap<string, Finding>;

/** The significance level for an absence. */
const accidentBelow = 0.05;

/** `nights` must be in time order. Findings of the latest campaign come first, then the most recently seen. */
export function findingsOver(nights: readonly CampaignSummary[]): Finding[] {
  return [...(findingsByCampaign(nights).at(-1) ?? [])].sort(
    (a, b) =>
      Number(isSeen(b)) - Number(isSeen(a)) ||
      (b.last.startedAt < a.last.startedAt ? -1 : b.last.startedAt > a.last.startedAt ? 1 : 0) ||
      b.runs - a.runs,
  );
}

/** The findings after each campaign. Nothing counts as new in the first campaign. */
export function findingsByCampaign(nights: readonly CampaignSummary[]): Finding[][] {
  const fullNames = fullNamesIn(nights);
  let known: Known = new Map();
  return nights.map((night, place) => {
    known = afterCampaign(known, { night, fullNames, isFirst: place === 0 });
    return [...known.values()];
  });
}

/**
 * The name under which each `findingId` is listed. A finding keeps the name with which it first occurred. A less specific
 * finding joins the most frequent one that refines it, except one from a later campaign, which may be a new bug.
 */
function fullNamesIn(nights: readonly CampaignSummary[]): Map<string, string> {
  // Sort by seed, because parallel runs finish in any order.
  const all = nights.flatMap(({ sightings }, night) =>
    [...sightings]
      .sort((a, b) => a.seed - b.seed)
      .flatMap(({ cell, symptoms, count }) =>
        namesIn(cell, symptoms).map((name) => ({ name, count, night })),
      ),
  );
  const names = namesById(all.map(({ name }) => name));
  const mostFirst = groupBy(all, ({ name }) => findingId(name))
    .map((same) => ({
      id: findingId(same[0].name),
      night: same[0].night,
      runs: same.reduce((sum, { count }) => sum + count, 0),
    }))
    .sort((a, b) => b.runs - a.runs);
  return new Map(
    mostFirst.map(({ id, night }) => {
      const full =
        mostFirst.find((other) => other.id !== id && other.night <= night && mayBe(id, other.id))
          ?.id ?? id;
      return [id, names.get(full) ?? full];
    }),
  );
}

function afterCampaign(
  known: Known,
  of: {
    readonly night: CampaignSummary;
    readonly fullNames: ReadonlyMap<string, string>;
    readonly isFirst: boolean;
  },
): Known {
  const { night, fullNames, isFirst } = of;
  const after = new Map<string, Finding>();
  const seen = seenIn(night, fullNames);
  const valid = validRuns(night);
  // A campaign that missed its canary is no evidence that a finding is gone.
  const evidence: ValidRuns = night.isBlind ? new Map() : valid;
  for (const [name, finding] of known) {
    if (!seen.has(name)) after.set(name, withoutIt(finding, night, evidence));
  }
  for (const [name, appearances] of seen) {
    const before = known.get(name);
    const finding = withAppearances(before ?? unseen(name, night, appearances), {
      night,
      appearances,
      valid,
    });
    after.set(name, { ...finding, state: isFirst ? "known" : stateOfSeen(before, finding) });
  }
  return after;
}

function stateOfSeen(before: Finding | undefined, finding: Finding): Finding["state"] {
  if (before === undefined) return "new";
  if (before.goneSince !== null) return "back";
  return isWorse(before, finding) ? "worse" : "known";
}

/** Whether the finding's rate rose significantly in the latest campaign, in the cells that had it before. */
function isWorse(before: Finding, after: Finding): boolean {
  const keys = Object.keys(before.cells);
  const cells = Object.fromEntries(
    Object.entries(after.cells).filter(([key]) => keys.includes(key)),
  );
  const [old, all] = [rateOf(before), rateOf({ cells })];
  const [, highest] = wilsonInterval(old.seen, old.runs);
  const [lowest] = wilsonInterval(all.seen - old.seen, all.runs - old.runs);
  return lowest > highest;
}

/** Whether the latest campaign shows the finding. */
export function isSeen({ state }: Finding): boolean {
  return state !== "missing" && state !== "gone";
}

/** The finding's rate among the runs that could have shown it since it was first seen. */
export function rateOf({ cells }: Pick<Finding, "cells">): {
  readonly seen: number;
  readonly runs: number;
} {
  const rates = Object.values(cells);
  const seen = rates.reduce((sum, cell) => sum + cell.seen, 0);
  return { seen, runs: rates.reduce((sum, cell) => sum + cell.without + cell.since, seen) };
}

/** The valid runs of one campaign, keyed both by `cellKey` and by its `anyBuild`. */
type ValidRuns = ReadonlyMap<string, number>;

function validRuns({ cells }: CampaignSummary): ValidRuns {
  const runs = new Map<string, number>();
  for (const cell of cells) {
    const key = cellKey(cell.name);
    for (const one of [key, anyBuild(key)]) {
      runs.set(one, (runs.get(one) ?? 0) + cleanRuns(cell));
    }
  }
  return runs;
}

/**
 * The workload, schedule and system of a `cellKey`. If a build is no longer tested, such as one with a planted bug, its
 * replacement determines whether the defect is gone.
 */
function anyBuild(key: string): string {
  return JSON.stringify(JSON.parse(key).slice(0, 3));
}

/** Runs that showed a finding. `others` lists their other findings, or is null if this is not their main finding. */
type Appearance = { readonly sighting: Occurrence; readonly others: readonly string[] | null };

function seenIn(
  { sightings }: CampaignSummary,
  fullNames: ReadonlyMap<string, string>,
): Map<string, [Appearance, ...Appearance[]]> {
  const seen = new Map<string, [Appearance, ...Appearance[]]>();
  for (const sighting of sightings) {
    const found = describeFindings(sighting.cell, sighting.symptoms);
    const names = found.map(({ name }) => fullNames.get(findingId(name)) ?? name);
    const [own, ...others] = new Set(names);
    for (const name of own === undefined ? [] : [own, ...others]) {
      const { sentence = sighting.sentence } = found[names.indexOf(name)] ?? {};
      const appearance: Appearance = {
        sighting: { ...sighting, sentence },
        others: name === own ? others : null,
      };
      const before = seen.get(name);
      const twin = before?.findIndex((one) => runOf(one.sighting) === runOf(sighting)) ?? -1;
      if (before === undefined) seen.set(name, [appearance]);
      else if (twin < 0) before.push(appearance);
      else if (before[twin]?.others === null && name === own) before[twin] = appearance;
    }
  }
  return seen;
}

/** Two causes of one run can have the same name. */
function runOf({ cell, seed, runDir }: Occurrence): string {
  return runDir ?? `${cellKey(cell)} ${seed}`;
}

/** The valid and invalid runs of a campaign in the cells of a finding. */
export function conclusiveRuns(night: CampaignSummary, cells: Finding["cells"]): number {
  return night.cells
    .filter(({ name }) => cellKey(name) in cells)
    .reduce((sum, { counts: { valid = 0, invalid = 0 } }) => sum + valid + invalid, 0);
}

function unseen(
  name: string,
  night: CampaignSummary,
  [{ sighting }]: readonly [Appearance, ...Appearance[]],
): Finding {
  const at = seenAt(night, sighting);
  const none = { nights: 0, runs: 0, runsNow: 0, classes: {}, beside: {}, cells: {} };
  const now = { seen: 0, runs: 0 };
  return { name, first: at, last: at, ...none, now, state: "new", goneSince: null };
}

function seenAt({ base, startedAt, version }: CampaignSummary, run: Occurrence): SeenAt {
  // The campaign's version describes its first run, which may have tested another system or image.
  const tested = run.version === undefined ? (run.cell.image ?? version) : run.version;
  return { base, startedAt, version: tested, run };
}

function withAppearances(
  before: Finding,
  of: {
    readonly night: CampaignSummary;
    readonly appearances: readonly [Appearance, ...Appearance[]];
    readonly valid: ValidRuns;
  },
): Finding {
  const { night, appearances, valid } = of;
  const ownRuns = appearances.reduce(
    (sum, { sighting, others }) => sum + (others ? sighting.count : 0),
    0,
  );
  const classes = { ...before.classes };
  const beside = { ...before.beside };
  const cells = { ...before.cells };
  for (const { sighting, others } of appearances) {
    const { cell, count, symptoms } = sighting;
    const rate = cells[cellKey(cell)] ?? { seen: 0, without: 0, since: 0 };
    cells[cellKey(cell)] = { ...rate, seen: rate.seen + count };
    const shown = leadingSymptom(symptoms)?.class;
    if (others === null || shown === undefined) continue;
    classes[shown] ??= night.startedAt;
    for (const name of others) beside[name] = (beside[name] ?? 0) + count;
  }
  for (const [key, { seen, without, since }] of Object.entries(cells)) {
    cells[key] = { seen, without: without + since + (valid.get(key) ?? 0), since: 0 };
  }
  const [first] = appearances;
  const own = appearances.filter(({ others }) => others !== null);
  // `repro` and `shrink` work on the leading finding of a run.
  const telling = own.find(({ sighting }) => !sighting.symptoms[0]?.further) ?? own[0] ?? first;
  const last = seenAt(night, telling.sighting);
  const counts = { nights: before.nights + 1, runs: before.runs + ownRuns, runsNow: ownRuns };
  const seen = appearances.reduce((sum, { sighting }) => sum + sighting.count, 0);
  const now = { seen, runs: conclusiveRuns(night, cells) };
  return { ...before, ...counts, now, last, classes, beside, cells, goneSince: null };
}

function withoutIt(finding: Finding, night: CampaignSummary, valid: ValidRuns): Finding {
  const cells: Record<string, CellRate> = {};
  let chance = 1;
  for (const [key, rate] of Object.entries(finding.cells)) {
    const { seen, without } = rate;
    const since = rate.since + (valid.get(key) ?? valid.get(anyBuild(key)) ?? 0);
    cells[key] = { ...rate, since };
    chance *= chanceOfAbsence(seen, seen + without, since);
  }
  const goneSince = finding.goneSince ?? (chance < accidentBelow ? night.startedAt : null);
  return {
    ...finding,
    runsNow: 0,
    now: { seen: 0, runs: rateOf({ cells }).runs - rateOf(finding).runs },
    cells,
    goneSince,
    state: goneSince === null ? "missing" : "gone",
  };
}
