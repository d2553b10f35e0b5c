// Lets the nightly runs of `explore` continue from each other. Each forced order, failed call or pair of requests has a name,
// which is `held` (it passed), `open` (it has not passed yet) or `broken` (it did damage).
// The record of an exploration includes what earlier campaigns had tested. The next campaign therefore reads only the latest records,
// whether they come from a worker or from merged shards.
import { join } from "node:path";
import type { CampaignRun, CellName } from "../../reports/campaign/campaign.ts";
import type { CampaignSummary } from "../../reports/campaign/campaign-summary.ts";
import { cellName } from "../../reports/campaign/cells.ts";
import { readCampaign } from "../../reports/campaign/files/read-campaign.ts";
import { explorationIn, trialStats } from "../../reports/explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../reports/result.ts";
import { fieldsOf, isText } from "../../reports/schema/shapes.ts";
import type { CampaignRun as Cell } from "../../workloads/src/reader/expand-matrix.ts";

/** A short run does not learn all calls, so a name that it lacks expires only by this limit. */
const namesMax = 5000;

export function exploredAfter(
  { workload, brokenBefore = [] }: Cell,
  { checks }: Pick<RunResult, "checks">,
): NonNullable<CampaignRun["explored"]> {
  const { tested = [], known = [] } = workload.trials ?? {};
  const held = new Set(tested);
  const open = new Set(known.filter((name) => !held.has(name)));
  const faults = trialStats(checks).flatMap((one) => one.faults ?? []);
  const {
    orders = [],
    pairs = [],
    unrelated = [],
    results = [],
    operations,
  } = explorationIn(checks) ?? {};
  for (const { name, status } of orders) {
    held.delete(name);
    if (status === "held") held.add(name);
  }
  for (const { name, status } of faults) {
    if (status === "untested" && held.has(name)) continue;
    held.delete(name);
    open.delete(name);
    (status === "held" ? held : open).add(name);
  }
  // A fix can remove what a scenario needs, such as the insert of a first read.
  const all = [...faults, ...pairs, ...unrelated.map((name) => ({ name, status: "held" }))];
  const found = all.flatMap(({ name, status }) => (status === "broken" ? name : []));
  const isRemoved = (f: string) => operations && !(f in operations);
  // The name of a read, of a worker or of the sign-up is no plain word.
  const writesIn = (name: string) =>
    name
      .replace(/^(?!start:)\w+:|@.*/g, "")
      .split("+")
      .flatMap((part) => /^([\w-]+)(\/|$)/.exec(part)?.[1] ?? []);
  const due = brokenBefore.filter((name) => !writesIn(name).some(isRemoved));
  const accepted = results.flatMap(({ outcome, causes }) => (outcome === "accepted" ? causes : []));
  const holds = (name: string) => hasHeld(name, all, known) && !accepted.includes(name);
  return {
    held: [...held].slice(-namesMax),
    open: [...open].slice(-namesMax),
    broken: [...new Set([...due, ...found])].slice(-namesMax),
    ...(due.length > 0 && due.every(holds) && { hasRetested: true }),
  };
}

/** A fix often changes the name of its call. The new calls of the same operation and edge then take its place. */
function hasHeld(
  name: string,
  all: readonly { readonly name: string; readonly status: string }[],
  known: readonly string[],
): boolean {
  const same = all.find((one) => one.name === name);
  if (same) return same.status === "held";
  const groupOf = (one: string) => `${one.split(":", 2)} ${one.endsWith(":kill-after")}`;
  const near = all.filter((one) => groupOf(one.name) === groupOf(name));
  const others = near.filter(({ status }) => status !== "held");
  return others.length < near.length && others.every((one) => known.includes(one.name));
}

/** Continues where the latest campaign left this exploration. A new image or a new part starts from the records of the others. */
export async function continuing(
  cell: Cell,
  folder: string,
  earlier: readonly CampaignSummary[],
): Promise<Cell> {
  const { workload } = cell;
  const likeness = (name: CellName) =>
    name.workload === cell.name && name.subject === workload.subject
      ? 1 + Number(name.schedule === cell.schedule) + 2 * Number(name.image === cell.image?.name)
      : 0;
  const ranked = (cell.isExploration ? earlier.toReversed() : [])
    .map(({ base, cells }) => ({
      base,
      best: Math.max(...cells.map(({ name }) => likeness(name))),
    }))
    .filter(({ best }) => best > 0);
  for (const { base, best } of ranked.sort((a, b) => b.best - a.best)) {
    if (base === null) continue;
    const { runs = [] } = (await readCampaign(join(folder, decodeURIComponent(base)))) ?? {};
    const nearest = runs.filter((run) => likeness(cellName(run)) === best);
    const names = (key: string) =>
      nearest.flatMap((run) => fieldsOf(run.explored)[key]).filter(isText);
    // This part could never retest the findings of another.
    const isSamePart = nearest.every(({ schedule }) => schedule === cell.schedule);
    const brokenBefore = isSamePart ? [...new Set(names("broken"))] : [];
    // What once did damage counts as new, so that every campaign tries it first.
    const isSound = (name: string) => !brokenBefore.includes(name);
    const open = new Set(names("open").filter(isSound));
    const tested = [...new Set(names("held"))].filter((name) => isSound(name) && !open.has(name));
    if (open.size + tested.length + brokenBefore.length === 0) continue;
    const trials = { ...workload.trials, tested, known: [...open, ...tested] };
    return { ...cell, brokenBefore, workload: { ...workload, trials } };
  }
  return cell;
}
