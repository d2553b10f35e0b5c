// Chooses the episodes of one boot (one start of a real cluster) in a search. An episode, or `Plot`, is a short sequence of
// faults. It comes from the default run's schedule (the table), from a hand-written script (an attack), or is composed at random.
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { lastingLoads } from "../../../../nemesis/plan/nemesis-spec.ts";
import { Composer, restarts } from "./compose.ts";
import { mayBeDense } from "./draw-dense.ts";
import { hasMaintenance, withMaintenance } from "./maintenance.ts";
import { type Moves, movesOf } from "./moves.ts";
import { type Plot, plotOf } from "./plot.ts";

/** Few episodes take less time than this with their recovery, and some find no target. */
const episodeMsMin = 1500;
const faultsMax = 3;
const attackTurnsMin = 10;

/** Undefined if the system has nothing for it. */
type Strategy = (shape: Shape, moves: Moves, rng: Rng) => Plot | undefined;

/** The episodes of one boot, with more than fit into `loadMs`. A longer boot starts with the same episodes. */
export function drawEpisodes(shape: Shape, loadMs: number, rng: Rng): Plot[] {
  const moves = movesOf(shape);
  const strategies = [fromTable, composed, attack, ...(shape.kubernetes ? [ofPods] : [])];
  const ofOperator = hasMaintenance(shape) ? [withMaintenance] : [];
  strategies.push(...ofOperator);
  // Dense boots have plenty of random faults, but no scripts.
  if (mayBeDense(shape)) strategies.push(attack, attack, ...ofOperator);
  return Array.from({ length: Math.ceil(loadMs / episodeMsMin) }, (_, at) => {
    const own = rng.fork(`episode-${at}`);
    const draw = () => own.pick(strategies)(shape, moves, own);
    const plot = draw() ?? draw() ?? composed(shape, moves, own);
    const load = own.pick([...lastingLoads, "reads", "own", "own"] as const);
    return plot === undefined ? [] : { load: load === "own" ? undefined : load, ...plot };
  }).flat();
}

/** A service that starts recovers its stuck jobs, leaked connections and stale caches, and so hides what earlier episodes did. */
export function drawWithoutRestarts(shape: Shape, loadMs: number, rng: Rng): Plot[] {
  // Most episodes have a restart.
  return drawEpisodes(shape, 5 * loadMs, rng)
    .filter(({ steps }) => !steps.some(restarts))
    .slice(0, Math.ceil(loadMs / episodeMsMin));
}

const fromTable: Strategy = (shape, moves, rng) => {
  // The single faults of the table also occur in other episodes.
  const entries = moves.table.filter(({ situation, until }) => situation && until !== "end");
  if (entries.length === 0) return undefined;
  const plot = plotOf(rng.pick(entries));
  const composer = new Composer(shape, moves, rng);
  if (rng.chance(1, 2)) composer.addCondition();
  return composer.faultCount > 0 && composer.addAll(plot.steps) ? { steps: composer.steps } : plot;
};

/** These have their own share, because no other episode is left if the cluster admits no agent. */
const ofPods: Strategy = (shape, moves, rng) => {
  const table = moves.table.filter(({ fault }) => traitsOf(fault).replacesPods);
  return fromTable(shape, { ...moves, table }, rng);
};

/** A system with few attacks gets other episodes instead of repeats. */
const attack: Strategy = (_, { attacks }, rng) =>
  attacks[rng.int(0, Math.max(attacks.length, attackTurnsMin) - 1)];

const composed: Strategy = (shape, moves, rng) => {
  const composer = new Composer(shape, moves, rng);
  if (rng.chance(2, 5)) composer.addCondition();
  for (let left = rng.int(2, faultsMax) - composer.faultCount; left > 0; left--)
    composer.addFault();
  return composer.faultCount === 0 ? undefined : { steps: composer.finish() };
};
