import type { Done } from "../../../cluster/interfaces/control.ts";
import { type IoPoint, systemCalls } from "../../../cluster/interfaces/file-operations.ts";
import { forEach, inTurn } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext, Instance, Observation } from "../../fault.ts";
import { drawNumber, durationSchema } from "../../targets/draw-numbers.ts";
import { partOf } from "./engine-states.ts";

// Shared by `kill-at-io`, `power-loss-at-io` and `trace-io`. The driver traces a node's file operations. A point is the moment
// just before or after one operation, at which the tracer holds the thread so that the node can be crashed there.

const kinds = new Set(Object.values(systemCalls).map(({ kind }) => kind));
const withinDefaultMs = 10_000;
/** Before a traced restart, the node misses some writes, so that it has to catch up. */
const downMs = 1000;

export const duringSchema: object = {
  enum: ["load", "restart"],
  description:
    "With `restart`, Whitewater first kills the node, and traces it from its next start. Default: `load`.",
};

const pointSchemas = {
  operation: {
    title: "a file operation such as `fsync wal/*.log`",
    type: "string",
    pattern: `^(${[...kinds].join("|")}) [^/]`,
    description: "A file operation as `explore` or `trace-io` lists it, such as `fsync wal/*.log`.",
  },
  moment: {
    enum: ["before", "after"],
    description:
      "Whether the node crashes just `before` or just `after` the operation. Default: `before`.",
  },
  during: duringSchema,
};

/** Such as `before fsync wal during a restart`. */
export function describePoint({ moment = "before", operation, during }: Observation): string {
  return `${moment} ${operation}${during === "restart" ? " during a restart" : ""}`;
}

export function startTraces(
  { control, clock }: FaultContext,
  { targets, detail }: Instance,
  point: IoPoint | null,
  done: Done,
): void {
  const trace = (next: Done) =>
    forEach(targets, (node, on) => partOf(control, "io").trace(node, point, on), next);
  const restart = [
    (next: Done) => forEach(targets, control.kill, next),
    (next: Done) => clock.setTimer(downMs, () => next(null)),
    trace,
    (next: Done) => forEach(targets, control.start, next),
  ];
  inTurn(detail["during"] === "restart" ? restart : [trace], done);
}

export const endTraces: Fault["heal"] = ({ control }, { targets }, done) =>
  inTurn(
    [
      (next) => forEach(targets, partOf(control, "io").untrace, next),
      (next) => forEach(targets, control.start, next),
    ],
    done,
  );

/** Makes a fault that stops nodes wait for a file operation of each. The injection lasts until then. */
export function atFileOperation(stop: Fault): Fault {
  return {
    ...stop,
    needs: "trace-io",
    stopsLater: true,
    defaultFor: "500ms",
    display: (detail) => ({
      shape: describePoint(detail),
      stop: `crashed ${describePoint(detail)}`,
    }),
    adviceIfIneffective: ({ targets, detail }) =>
      `${targets.join(", ")} did not crash ${describePoint(detail)}. List the operations with \`trace-io\`, or raise \`within\``,
    parameters: {
      ...stop.parameters,
      ...pointSchemas,
      within: {
        ...durationSchema,
        description: "How long to wait for the operation. Default: `10s`.",
      },
      hold: {
        ...durationSchema,
        description:
          "How long the thread stalls at the operation before the crash. Other threads can respond meanwhile. Default: `300ms`.",
      },
    },
    required: ["operation"],

    resolve(view, parameters, rng) {
      const instance = stop.resolve(view, parameters, rng);
      if (typeof instance === "string") return instance;
      const { operation = "", moment = "before", during = "load", within, hold } = parameters;
      const withinMs = drawNumber(within, rng, withinDefaultMs);
      const point = { operation, moment, ...(hold ? { holdMs: drawNumber(hold, rng, 0) } : {}) };
      return { ...instance, detail: { ...instance.detail, ...point, during, withinMs } };
    },

    detail: (nodes) => ({
      ...stop.detail?.(nodes),
      ...pointSchemas,
      withinMs: { type: "number" },
      holdMs: { type: "number" },
    }),

    inject(context, instance, done) {
      const { operation, moment = "before", holdMs, withinMs = withinDefaultMs } = instance.detail;
      const crash = (node: string, next: Done): void =>
        partOf(context.control, "io").crash(node, Number(withinMs), (error, hasCrashed) =>
          hasCrashed ? stop.inject(context, { ...instance, targets: [node] }, next) : next(error),
        );
      startTraces(context, instance, { operation, moment, holdMs } as IoPoint, (error) =>
        error ? done(error) : forEach(instance.targets, crash, done),
      );
    },

    heal: endTraces,

    judge(instance, looks) {
      const judged = stop.judge(instance, looks);
      const what = judged.effective ? "crashed" : "no crash observed";
      return {
        ...judged,
        effective: judged.effective || null,
        evidence: () => `${what} ${describePoint(instance.detail)}; ${judged.evidence()}`,
      };
    },
  };
}
