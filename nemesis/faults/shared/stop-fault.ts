import type { Control, Done } from "../../../cluster/interfaces/control.ts";
import type { Counter } from "../../../cluster/interfaces/counters.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import { forEach, mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Effect } from "../../effect.ts";
import type { Fault, FaultTraits, Observation, Observations } from "../../fault.ts";
import { describeHits, wasHit } from "../../probes/counter-probe.ts";
import { allAre, areGone, describeAnswers, probeStatus } from "../../probes/status-probe.ts";
import { partOf, probeStops } from "../../probes/stop-probe.ts";
import { drawWord, wordsSchema } from "../../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../../targets/select-nodes.ts";

/** The parts that differ between the faults that stop their targets' processes and start them at the heal. */
export type StopFault = Pick<
  Fault,
  "name" | "summary" | "examples" | "needs" | keyof FaultTraits
> & {
  /** Parameters with a fixed set of values. Each instance gets one random value of each in its detail. */
  readonly words?: Readonly<
    Record<string, { readonly values: readonly string[]; readonly description: string }>
  >;
  /** If set, a parameter that the schedule omits is left out of the detail instead of chosen at random. */
  readonly drawsOnlyWritten?: boolean;
  /** The effect on the targets. Default: `down`. */
  readonly effect?: (targets: readonly NodeName[], hasRealDisks?: boolean) => Effect;
  stop(control: Control, node: NodeName, done: Done, detail: Observation): void;
  start?(control: Control, node: NodeName, done: Done): void;
  /** The driver counter that distinguishes this fault from any other stop. */
  readonly counter?: Counter;
  /** Decides from the responses and the counter. `isCounted` is null if the counter did not move, and true if there is none. */
  isStopped?(answers: Observations, isCounted: boolean | null): boolean | null;
  /** Builds the evidence from the responses and the counter's hits. */
  evidence?(answers: string, hits: string, detail: Observation, isStopped: boolean): string;
};

export function stopFault({
  words = {},
  drawsOnlyWritten = false,
  effect = (down) => ({ down }),
  stop,
  start = (control, node, done) => control.start(node, done),
  counter,
  isStopped = ({ before, during }, isCounted) => isCounted === true && areGone(before, during),
  evidence = (answers) => answers,
  ...named
}: StopFault): Fault {
  const schemas = mapValues(words, ({ values, description }) => ({
    ...wordsSchema(values),
    description,
  }));
  return {
    ...named,
    parameters: { nodes: nodesSchema, ...schemas },
    required: [],

    resolve(view, parameters, rng) {
      const targets = drawNodes(parameters["nodes"], view, rng);
      if (typeof targets === "string") return targets;
      const drawn = Object.entries(words)
        .filter(([name]) => !drawsOnlyWritten || parameters[name] !== undefined)
        .map(([name, { values }]) => [name, drawWord(parameters[name], values, rng)]);
      return {
        targets,
        detail: Object.fromEntries(drawn),
        effect: effect(targets, view.hasRealDisks),
      };
    },

    detail: () => mapValues(words, ({ values }) => ({ enum: values })),

    effectOf: ({ targets }, { hasRealDisks }) => effect(targets, hasRealDisks),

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
          evidence(describeAnswers(answers), describeHits(counts), detail, effective === true),
      };
    },
  };
}
