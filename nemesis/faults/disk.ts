import { readBytes } from "../../cluster/interfaces/utilities/sizes.ts";
import { marked } from "../effect.ts";
import type { Fault } from "../fault.ts";
import {
  amountSchema,
  drawNumber,
  durationSchema,
  permilleSchema,
  shareSchema,
} from "../targets/draw-numbers.ts";
import { drawEntry, drawWord, orListOf, wordsSchema } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { diskActions } from "./shared/disk-actions.ts";
import { defaultDiskKinds, diskEffect, diskKind, diskKindNames } from "./shared/disk-kinds.ts";
import { diskProofs } from "./shared/disk-proofs.ts";

const patternSchema = { type: "string", minLength: 1 };
const nthSchema = { type: "integer", minimum: 1 };

/**
 * Injects one kind of disk fault on its targets. For kinds that show only at startup, it kills the targets first.
 *
 * A simulated node that lost data never rejoins in that run, unless `faultLimits` is `beyond`. After bit rot, it exits on its
 * own. If its writes were lost or misdirected, it is killed at the heal, so that it cannot start without them. A real node is
 * always started again, and may refuse.
 */
export const fault: Fault = {
  name: "disk",
  summary: "Make disks slow, full or stalled, inject I/O errors, or damage files",
  examples: [
    "{ fault: disk, nodes: leader, kind: slow, slowBy: 100ms, every: 10s, for: 2s }",
    "{ fault: disk, nodes: random, kind: [full, write-errors], chance: 30%, for: 2s }",
    '{ fault: disk, nodes: follower, kind: rot, files: "*.wal", for: 1s }',
  ],
  color: "brown",
  breaksDisk: true,
  needs: "disk",
  damagesFiles: ({ kind }) => kind !== "slow" && kind !== "full" && kind !== "stall",
  variants: {
    parameter: "kind",
    values: diskKindNames,
    defaults: defaultDiskKinds,
    scriptDefault: "slow",
    needs(name, { nth }, hasRealDisks) {
      const { needs, hasNth } = diskKind(name, hasRealDisks);
      const isCounted = hasNth === true && nth !== undefined;
      return isCounted ? { capability: "block-device", because: "nth" } : { capability: needs };
    },
  },
  parameters: {
    nodes: nodesSchema,
    kind: {
      ...wordsSchema(diskKindNames),
      description:
        "The kind of disk failure. Default: `full` or `stall` in Docker, and any supported kind in the simulator.",
    },
    chance: {
      ...shareSchema,
      description:
        "The probability that a disk operation is affected. Applies to `write-errors` and `flush-errors`, and in the simulator to `rot`, `lost-writes` and `misdirected-writes`. Default: `20%`.",
    },
    nth: {
      ...orListOf("a whole number from 1, or a list of these to choose from", nthSchema),
      description:
        "With `write-errors` or `flush-errors` in Docker, only the n-th write or flush after the injection fails, and `chance` is ignored.",
    },
    files: {
      ...orListOf("a file pattern, or a list of patterns to choose from", patternSchema),
      description:
        "The files that `rot`, `truncate`, `delete` and `rollback` choose from in Docker, relative to the data directory. A pattern without a slash matches file names at any depth. Default: `*`.",
    },
    margin: {
      title: "a size such as 256KiB",
      type: "string",
      pattern: "^[0-9]+ ?(kB|KiB|MB|MiB)$",
      description:
        "With `rot` in Docker: flips a bit in the first half of a file's data, and at least this far from the end of the data. A flipped bit in the last record of a log looks like a torn write, so even a correct store may lose that record. Files with more eligible data are more likely to be chosen.",
    },
    slowBy: {
      ...durationSchema,
      description: "The delay that `kind: slow` adds to every fsync. Default: `50ms`.",
    },
  },
  required: [],

  resolve(view, parameters, rng) {
    const { hasRealDisks } = view;
    const name = drawWord(parameters["kind"] ?? defaultDiskKinds(hasRealDisks), diskKindNames, rng);
    const kind = diskKind(name, hasRealDisks);
    const drawn = drawNodes(parameters["nodes"], view, rng);
    if (typeof drawn === "string") return drawn;
    const targets = drawn.filter((node) => !marked(view.effects, "disks").includes(node));
    if (targets.length === 0) return "the disks already have a fault";
    const chancePermille = drawNumber(parameters["chance"], rng, 200);
    const slowMs = drawNumber(parameters["slowBy"], rng, 50);
    const nth = kind.hasNth && drawEntry(parameters["nth"], rng);
    const marginBytes = kind.damage === "flip" ? readBytes(parameters["margin"]) : null;
    const detail = {
      kind: name,
      ...(kind.hasChance && (nth === undefined ? { chancePermille } : { nth })),
      ...(name === "slow" && { slowMs }),
      ...(kind.damage !== undefined && { files: drawEntry(parameters["files"], rng) ?? "*" }),
      ...(kind.damage !== undefined && name !== "rollback" && { seed: rng.int(0, 999_999) }),
      ...(marginBytes !== null && { marginBytes }),
    };
    return { targets, detail, effect: diskEffect(kind, targets, view.faultLimits) };
  },

  detail: () => ({
    kind: { enum: diskKindNames },
    chancePermille: permilleSchema,
    slowMs: amountSchema,
    nth: nthSchema,
    files: patternSchema,
    seed: { type: "integer", minimum: 0 },
    marginBytes: amountSchema,
  }),

  effectOf({ targets, detail, effect }, { faultLimits, hasRealDisks }) {
    // A run's schedule does not record `faultLimits`, but its effect shows what happened to the node.
    const isBeyond = effect.forgets !== undefined || (faultLimits === "beyond" && !effect.retired);
    return diskEffect(
      diskKind(detail["kind"], hasRealDisks),
      targets,
      isBeyond ? "beyond" : "within",
    );
  },

  ...diskActions,
  ...diskProofs,
};
