import { forEach, inTurn } from "../../cluster/interfaces/callbacks.ts";
import type { Done } from "../../cluster/interfaces/control.ts";
import { plainDisk } from "../../cluster/interfaces/disks.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Effect } from "../effect.ts";
import type { Fault, Observation } from "../fault.ts";
import { describeHits, isQuiet, wasHit } from "../probes/counter-probe.ts";
import { allAre, describeAnswers } from "../probes/status-probe.ts";
import { partOf, probeStops } from "../probes/stop-probe.ts";
import {
  amountSchema,
  drawNumber,
  durationSchema,
  permilleSchema,
  shareSchema,
} from "../targets/draw-numbers.ts";
import { drawWord, wordsSchema } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { diskEffect, diskKind, diskKindNames } from "./shared/disk-kinds.ts";

/**
 * Injects one kind of disk fault on its targets. For kinds that show only at startup, it kills the targets first and restarts
 * them on the faulty disk.
 *
 * A node that lost data never rejoins in that run, unless `faultLimits` is `beyond`. After bit rot, the node exits on its own. A
 * node whose writes were lost or misdirected is killed at the heal, so that it cannot start without them.
 */
export const fault: Fault = {
  name: "disk",
  summary: "Make disks slow or full, or inject I/O errors, corruption and lost writes",
  examples: [
    "{ fault: disk, nodes: leader, kind: slow, slowBy: 100ms, every: 10s, for: 2s }",
    "{ fault: disk, nodes: random, kind: [rot, lost-writes], chance: 30%, for: 2s }",
  ],
  needs: "disk",
  variants: {
    parameter: "kind",
    values: diskKindNames,
    defaults: () => diskKindNames,
    scriptDefault: "slow",
    needs: (kind) => ({ capability: diskKind(kind).needs }),
  },
  parameters: {
    nodes: nodesSchema,
    kind: {
      ...wordsSchema(diskKindNames),
      description: "The kind of disk failure. Default: chosen at random.",
    },
    chance: {
      ...shareSchema,
      description:
        "The probability that a disk operation is affected. Applies to `write-errors`, `rot`, `lost-writes` and `misdirected-writes`. Default: `20%`.",
    },
    slowBy: {
      ...durationSchema,
      description: "The delay that `kind: slow` adds to every fsync. Default: `50ms`.",
    },
  },
  required: [],

  resolve(view, parameters, rng) {
    const kind = drawWord(parameters["kind"], diskKindNames, rng);
    const drawn = drawNodes(parameters["nodes"], view, rng);
    if (typeof drawn === "string") return drawn;
    const targets = drawn.filter((node) => !view.disks.has(node));
    if (targets.length === 0) return "the disks already have a fault";
    const chancePermille = drawNumber(parameters["chance"], rng, 200);
    const slowMs = drawNumber(parameters["slowBy"], rng, 50);
    const detail = {
      kind,
      ...(diskKind(kind).hasChance && { chancePermille }),
      ...(kind === "slow" && { slowMs }),
    };
    return { targets, detail, effect: diskEffect(diskKind(kind), targets, view.atlas) };
  },

  detail: () => ({
    kind: { enum: diskKindNames },
    chancePermille: permilleSchema,
    slowMs: amountSchema,
  }),

  effectOf({ targets, detail, effect }, { atlas }) {
    // A run's schedule does not record `faultLimits`, but its effect shows what happened to the node.
    const isBeyond = effect.forgets !== undefined || (atlas === "beyond" && !effect.retired);
    return diskEffect(diskKind(detail["kind"]), targets, isBeyond ? "beyond" : "within");
  },

  inject({ control }, { targets, detail }, done) {
    const { shape, restarts } = diskKind(detail["kind"]);
    const broken = { ...plainDisk, ...shape(chanceOf(detail), Number(detail["slowMs"] ?? 0)) };
    const breakDisk = (node: NodeName, next: Done): void => control.setDisk(node, broken, next);
    const restart = (node: NodeName, next: Done): void =>
      inTurn(
        [
          (step) => control.kill(node, step),
          (step) => breakDisk(node, step),
          (step) => control.start(node, step),
        ],
        next,
      );
    forEach(targets, restarts ? restart : breakDisk, done);
  },

  heal({ control }, { targets, detail, effect }, done) {
    const then = isKeptAway(detail, effect) ? control.kill : control.start;
    const restore = (node: NodeName, next: Done): void =>
      inTurn([(step) => control.setDisk(node, null, step), (step) => then(node, step)], next);
    forEach(targets, restore, done);
  },

  probe: probeStops((detail) => diskKind(detail["kind"]).counted),

  // A node that must stay down after the heal still responds before the injection.
  isClean: ({ answers, counts }) =>
    isQuiet((counts ?? {}) as Observation) && allAre((answers ?? {}) as Observation, "answers"),

  judge({ detail, effect }, looks) {
    const answers = partOf(looks, "answers");
    const counts = partOf(looks, "counts");
    return {
      effective: wasHit(counts, chanceOf(detail)),
      healed: isQuiet(counts.after) && isWhereItBelongs(detail, effect, answers.after),
      evidence: () =>
        `${String(detail["kind"])}: affected ${describeHits(counts)} disk operations; ` +
        describeAnswers(answers),
    };
  },
};

function chanceOf(detail: Observation): number {
  return Number(detail["chancePermille"] ?? 1000);
}

/** The node cannot detect that it lost data, so the heal must keep it down. */
function isKeptAway(detail: Observation, effect: Effect): boolean {
  return diskKind(detail["kind"]).node === "deceived" && effect.retired !== undefined;
}

function isWhereItBelongs(detail: Observation, effect: Effect, after: Observation): boolean {
  if (isKeptAway(detail, effect))
    return Object.values(after).every((answer) => answer !== "answers");
  // The node may stay down because it detected data loss, or may have found that nothing is missing.
  const mayStayAway = effect.retired !== undefined || effect.forgets !== undefined;
  return mayStayAway || allAre(after, "answers");
}
