import { forEach } from "../../../cluster/interfaces/callbacks.ts";
import type { Control, Counter, Done } from "../../../cluster/interfaces/control.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Effect } from "../../effect.ts";
import type { Fault, Looks, Observation } from "../../fault.ts";
import { describeHits, wasHit } from "../../probes/counter-probe.ts";
import { allAre, areGone, describeAnswers, probeStatus } from "../../probes/status-probe.ts";
import { partOf, probeStops } from "../../probes/stop-probe.ts";
import { drawWord, wordsSchema } from "../../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../../targets/select-nodes.ts";

/** What one fault that stops the processes of its targets, and starts them at heal, has of its own. */
export type StopFault = Pick<Fault, "name" | "summary" | "examples" | "needs"> & {
  /** Parameters that say how: a word of each is drawn for an instance, into its detail. */
  readonly words?: Readonly<
    Record<string, { readonly values: readonly string[]; readonly description: string }>
  >;
  /** Words that are not written are left out of the detail, not drawn. */
  readonly drawsOnlyWritten?: boolean;
  /** What is done to the targets; `down` when absent. */
  readonly effect?: (targets: readonly NodeName[]) => Effect;
  stop(control: Control, node: NodeName, done: Done, detail: Observation): void;
  start?(control: Control, node: NodeName, done: Done): void;
  /** Tells it from any other stop. */
  readonly counter?: Counter;
  /** By the answers, and by the counter: null when it did not move, true without one. */
  isStopped?(answers: Looks, isCounted: boolean | null): boolean | null;
  /** The evidence, made of what was answered and how often it was counted. */
  tell?(answers: string, hits: string, detail: Observation, isStopped: boolean): string;
};

export function stopFault({
  words = {},
  drawsOnlyWritten = false,
  effect = (down) => ({ down }),
  stop,
  start = (control, node, done) => control.start(node, done),
  counter,
  isStopped = ({ before, during }, isCounted) => isCounted === true && areGone(before, during),
  tell = (answers) => answers,
  ...named
}: StopFault): Fault {
  const ways = Object.entries(words);
  const schemas = ways.map(([name, { values, description }]) => [
    name,
    { ...wordsSchema(values), description },
  ]);
  return {
    ...named,
    parameters: { nodes: nodesSchema, ...Object.fromEntries(schemas) },
    required: [],

    resolve(view, parameters, rng) {
      const targets = drawNodes(parameters["nodes"], view, rng);
      if (typeof targets === "string") return targets;
      const drawn = ways
        .filter(([name]) => !drawsOnlyWritten || parameters[name] !== undefined)
        .map(([name, { values }]) => [name, drawWord(parameters[name], values, rng)]);
      return { targets, detail: Object.fromEntries(drawn), effect: effect(targets) };
    },

    detail: () => Object.fromEntries(ways.map(([name, { values }]) => [name, { enum: values }])),

    effectOf: ({ targets }) => effect(targets),

    inject({ control }, { targets, detail }, done) {
      forEach(targets, (node, next) => stop(control, node, next, detail), done);
    },

    heal({ control }, { targets }, done) {
      forEach(targets, (node, next) => start(control, node, next), done);
    },

    probe: counter === undefined ? probeStatus : probeStops(() => ({ hit: [counter] })),

    judge({ detail }, looks) {
      const answers = counter === undefined ? looks : partOf(looks, "answers");
      const counts = partOf(looks, "counts");
      const effective = isStopped(answers, counter === undefined || wasHit(counts, 1000));
      return {
        effective,
        healed: allAre(answers.after, "answers"),
        evidence: () =>
          tell(describeAnswers(answers), describeHits(counts), detail, effective === true),
      };
    },
  };
}
