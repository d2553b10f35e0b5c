import type { Rng } from "../../../cluster/interfaces/rng.ts";
import type { Shape } from "../../../cluster/interfaces/shape.ts";
import { episodeLoads } from "../../../nemesis/plan/nemesis-spec.ts";
import { Composer, stopsTooMany } from "./compose.ts";
import { type Knowledge, rarityOf } from "./knowledge.ts";
import { patternOf } from "./log-template.ts";
import { type Moves, movesOf } from "./moves.ts";
import { cutAfter, injectionOf, injectionsIn, type Plot, plotOf, type Step } from "./plot.ts";

/** Few episodes take less time than this with their recovery, and some find no target. */
const episodeMsMin = 1500;
const faultsMax = 3;
const attackTurnsMin = 10;

type Context = {
  readonly shape: Shape;
  readonly moves: Moves;
  readonly knowledge: Knowledge;
  /** Whether these steps, which an earlier campaign may have stored, are still within what the system promises. */
  readonly isAllowed: (steps: readonly Step[]) => boolean;
};

/** Undefined if the search knows too little for it. */
type Strategy = (context: Context, rng: Rng) => Plot | undefined;

/** The episodes of one boot, with more than fit into `loadMs`. Without knowledge, they depend only on the seed. */
export function drawEpisodes(shape: Shape, knowledge: Knowledge, loadMs: number, rng: Rng): Plot[] {
  const moves = movesOf(shape);
  const context = { shape, moves, knowledge, isAllowed: allowedBy(moves, shape) };
  const blind = [fromTable, composed, attack];
  const strategies = [...blind, ...blind, varied, aimed];
  return Array.from({ length: Math.ceil(loadMs / episodeMsMin) }, (_, at) => {
    const own = rng.fork(`episode-${at}`);
    const plot =
      own.pick(strategies)(context, own) ?? own.pick(blind)(context, own) ?? composed(context, own);
    const load = own.pick([...episodeLoads, "reads", "own", "own"] as const);
    return plot === undefined ? [] : { ...plot, load: load === "own" ? undefined : load };
  }).flat();
}

const fromTable: Strategy = (context, rng) => {
  // The single faults of the table also occur in other episodes.
  const entries = context.moves.table.filter(
    ({ situation, until }) => situation && until !== "end",
  );
  if (entries.length === 0) return undefined;
  const plot = plotOf(rng.pick(entries));
  const composer = composerOf([], context, rng);
  if (rng.chance(1, 2)) composer.addCondition();
  return composer.faultCount > 0 && composer.addAll(plot.steps) ? { steps: composer.steps } : plot;
};

/** A system with few attacks gets other episodes instead of repeats. */
const attack: Strategy = ({ moves: { attacks } }, rng) => {
  const steps = attacks[rng.int(0, Math.max(attacks.length, attackTurnsMin) - 1)];
  return steps && { steps };
};

const composed: Strategy = (context, rng) => {
  const composer = composerOf([], context, rng);
  if (rng.chance(2, 5)) composer.addCondition();
  return completed(composer, rng.int(2, faultsMax));
};

/** Repeats the start of an episode that showed something rare, and continues in another way. */
const varied: Strategy = (context, rng) => {
  const { novel, signals } = context.knowledge;
  const parent = pickByWeight(novel, (one) => rarityOf(one, signals), rng)?.plot;
  if (parent === undefined || !context.isAllowed(parent.steps)) return undefined;
  const actions = parent.steps.filter(({ fault, heal }) => fault ?? heal).length;
  const kept = rng.int(Math.ceil(actions / 2), actions + 1);
  if (kept > actions) return parent;
  const composer = composerOf(cutAfter(parent.steps, kept), context, rng);
  return completed(composer, Math.min(faultsMax, composer.faultCount + 1));
};

/** Provokes a rare log line, and hits the node that prints it. */
const aimed: Strategy = (context, rng) => {
  const lines = [...context.knowledge.lines].filter(([, { cause }]) => context.isAllowed(cause));
  const chosen = pickByWeight(
    lines,
    ([, one]) => 1 / Math.sqrt(one.episodes) / (1 + one.aims),
    rng,
  );
  if (chosen === undefined) return undefined;
  const [aim, { cause, role }] = chosen;
  const composer = composerOf(cause, context, rng);
  if (composer.faultCount >= faultsMax || !composer.addReaction(patternOf(aim), role))
    return undefined;
  const plot = completed(composer, rng.int(2, faultsMax));
  return plot && { ...plot, aim };
};

function composerOf(start: readonly Step[], { shape, moves }: Context, rng: Rng): Composer {
  // A fault that owed service on its own cannot owe it together with others.
  const excused = start.map((step) => (step.fault ? { ...step, outage: "allowed" } : step));
  return new Composer(excused, shape, moves, rng);
}

function completed(composer: Composer, faultCount: number): Plot | undefined {
  for (let count = composer.faultCount; count < faultCount; count++) composer.addFault();
  return composer.faultCount === 0 ? undefined : { steps: composer.finish() };
}

function allowedBy(moves: Moves, shape: Shape): Context["isAllowed"] {
  const keyOf = (step: Step): string => JSON.stringify(injectionOf(step));
  const reactions = [undefined, ...Object.keys(shape.roles ?? {})].flatMap(moves.reactions);
  const known = new Set([
    ...[...moves.conditions, ...moves.faults, ...moves.promotions, ...reactions].map(({ step }) =>
      keyOf(step),
    ),
    ...moves.table.flatMap((entry) => injectionsIn(plotOf(entry).steps)).map(keyOf),
    ...moves.attacks.flatMap(injectionsIn).map(keyOf),
  ]);
  return (steps) =>
    !stopsTooMany(steps, shape) && injectionsIn(steps).every((step) => known.has(keyOf(step)));
}

function pickByWeight<Item>(
  items: readonly Item[],
  weightOf: (item: Item) => number,
  rng: Rng,
): Item | undefined {
  const total = items.reduce((sum, item) => sum + weightOf(item), 0);
  let left = (total * rng.uint32()) / 2 ** 32;
  return items.find((item) => {
    left -= weightOf(item);
    return left < 0;
  });
}
