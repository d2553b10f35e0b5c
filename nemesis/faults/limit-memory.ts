import type { Done } from "../../cluster/interfaces/control.ts";
import { settingOf } from "../../cluster/interfaces/node-settings.ts";
import type { MemoryLimit, ResourceState } from "../../cluster/interfaces/resources.ts";
import { forEach, inTurn, mapValues } from "../../cluster/interfaces/utilities/callbacks.ts";
import { readBytes } from "../../cluster/interfaces/utilities/sizes.ts";
import type { Fault, Observation, Observations } from "../fault.ts";
import { allAre, probeStatus } from "../probes/status-probe.ts";
import { amountSchema, drawNumber } from "../targets/draw-numbers.ts";
import { drawEntry, orListOf } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import {
  allSeen,
  type Course,
  changesSetting,
  coursesOf,
  describeCourses,
  growth,
} from "./shared/engine-states.ts";
import { ifTooMild } from "./shared/too-mild.ts";

const defaultPermille = 500;
const percent = "[1-9][0-9]{0,2}%";
/** The unit needs its B, because `64m` is a duration. */
const size = "[0-9]+(\\.[0-9]+)? ?[MG]i?B";
const title = "a size such as 64MiB, a percentage such as 50%, or a range such as 50%..120%";

function limitIn({ bytes, permille = defaultPermille }: Observation): MemoryLimit {
  return bytes === undefined ? { permille: Number(permille) } : { bytes: Number(bytes) };
}

const memory = changesSetting("limit-memory", limitIn);

/**
 * Lowers the memory limit of its targets. They lose their file cache first, and then the kernel's out-of-memory killer ends a
 * process, which may be only one of a node's processes. A node may exit under the limit, and the heal starts it again.
 */
export const fault: Fault = {
  name: "limit-memory",
  summary: "Limit the memory of nodes, down to the OOM killer",
  examples: [
    "{ fault: limit-memory, nodes: leader, to: 50%, every: 20s, for: 5s }",
    "{ fault: limit-memory, to: 64MiB, every: 20s, for: 10s }",
  ],
  color: "magenta",
  ...memory,
  restarted: restartedUnderLimit,
  hasOwnTo: true,
  adviceIfIneffective: ifTooMild(
    "The nodes never came near the limit. Set a lower `to`; Docker's lowest limit is 6 MiB",
  ),
  parameters: {
    nodes: nodesSchema,
    to: {
      ...orListOf(title, {
        title,
        type: "string",
        pattern: `^(${size}|${percent}(\\.\\.${percent})?)$`,
      }),
      description:
        "The limit: a size, or a percentage of the memory that the node uses at the injection. Default: `50%`.",
    },
  },
  required: [],

  resolve(view, parameters, rng) {
    const targets = drawNodes(parameters["nodes"], view, rng);
    if (typeof targets === "string") return targets;
    const to = drawEntry(parameters["to"], rng);
    const bytes = typeof to === "string" ? readBytes(to) : null;
    const detail = bytes === null ? { permille: drawNumber(to, rng, defaultPermille) } : { bytes };
    return { targets, detail, effect: { down: targets, memoryLimited: targets } };
  },

  detail: () => ({ bytes: amountSchema, permille: amountSchema }),

  effectOf: ({ targets }) => ({ down: targets, memoryLimited: targets }),

  heal({ control }, { targets }, done) {
    const { set } = settingOf(control, "limit-memory");
    const restore = (node: string, next: Done): void =>
      inTurn([(on) => set(node, null, on), (on) => control.start(node, on)], next);
    forEach(targets, restore, done);
  },

  probe(context, instance, done) {
    memory.probe(context, instance, (error, states) => {
      if (error !== null) return done(error, {});
      // A restarted node has recovered only when it responds.
      probeStatus(context, instance, (_, answers) => done(null, { states, answers }));
    });
  },

  judge({ targets }, looks) {
    const courses = coursesOf<ResourceState>(targets, mapValues(looks, statesIn) as Observations);
    const isLimited = allSeen(courses, "during", (during, { before }) => {
      if (before?.isRunning !== true) return false;
      return !during.isRunning || during.limitBytes < before.limitBytes;
    });
    const isRestored = allSeen(
      courses,
      "after",
      (after, { before }) => after.isRunning && after.limitBytes >= (before?.limitBytes ?? 0),
    );
    return {
      effective: isLimited && (courses.some(wasShort) || null),
      healed: isRestored && allAre((looks.after["answers"] ?? {}) as Observation, "answers"),
      evidence: () => describeCourses(courses, describe),
    };
  },
};

function statesIn(look: Observation): Observation {
  return (look["states"] ?? {}) as Observation;
}

/** The targets that exited under the limit, so that the heal started them again. */
function restartedUnderLimit(
  targets: readonly string[],
  { before = {}, after = {} }: Partial<Observations>,
): string[] {
  const looks = { before: statesIn(before), during: {}, after: statesIn(after) };
  return coursesOf<ResourceState>(targets, looks)
    .filter(({ before, after }) => before && after && before.startedAt !== after.startedAt)
    .map(({ node }) => node);
}

/** A limit that the node never came near has not tested anything. */
function wasShort({ before, during }: Course<ResourceState>): boolean {
  if (before === undefined || during === undefined) return false;
  return (
    !during.isRunning ||
    during.oomKills > before.oomKills ||
    growth(before.limitHits, during.limitHits) > 0 ||
    // With cgroup v2, a cache that fills the limit causes no hits.
    [before, during].some(
      ({ usedBytes, cachedBytes = 0 }) => during.limitBytes * 0.95 < usedBytes + cachedBytes,
    )
  );
}

function describe(state: ResourceState, { before }: Course<ResourceState>): string {
  const { isRunning, usedBytes, limitBytes, limitHits, oomKills, requestedBytes } = state;
  const facts = [isRunning ? `${mebibytes(usedBytes)} of ${mebibytes(limitBytes)}` : "not running"];
  if (state.cachedBytes) facts.push(`${mebibytes(state.cachedBytes)} of file cache`);
  if (requestedBytes !== undefined)
    facts.push(`a limit of ${mebibytes(requestedBytes)} was refused`);
  if (limitHits > 0) facts.push(`${limitHits} limit hits`);
  if (oomKills > (before?.oomKills ?? 0)) facts.push("the OOM killer has ended a process");
  return facts.join(", ");
}

function mebibytes(bytes: number): string {
  return `${Number((bytes / 2 ** 20).toFixed(1))} MiB`;
}
