import type { Json } from "../cluster/interfaces/node-env.ts";
import type { Fault, FaultContext, Instance, Observation } from "./fault.ts";
import { amountSchema, drawNumber, durationSchema } from "./targets/draw-numbers.ts";
import { drawNodes, nodesSchema } from "./targets/select-nodes.ts";

/** Calls a function of a custom fault's module. The error names the file and the function. */
export type CallModule = (
  name: "inject" | "verify" | "heal",
  input: { nodes: readonly string[]; options: Json; state: Json | undefined; timeoutMs: number },
  context: FaultContext,
  done: (error: Error | null, result?: Json) => void,
) => void;

const timeoutDefaultMs = 10_000;
const optionsSchema = {
  title: "a mapping",
  type: "object",
  description: "Passed to a custom fault as `options`.",
};

const notLoaded: CallModule = (_name, _input, _context, done) =>
  done(new Error("the module is not loaded"));

/** The fault that a user's module defines. Without `callModule`, it can be validated and planned, but not injected. */
export function customFault(name: string, callModule: CallModule = notLoaded): Fault {
  return {
    name,
    summary: "A custom fault",
    needs: "exec",
    isUnrepeatable: true,
    failsBySetup: true,
    hasOpaqueProbe: true,
    parameters: {
      nodes: nodesSchema,
      options: optionsSchema,
      timeout: {
        ...durationSchema,
        description: "The time limit of each function of a custom fault. Default: `10s`.",
      },
    },
    required: [],
    detail: () => ({ options: optionsSchema, timeoutMs: amountSchema }),
    effectOf: ({ targets }) => ({ impaired: targets }),
    resolve(view, { nodes, options = {}, timeout }, rng) {
      const targets = drawNodes(nodes, view, rng);
      if (typeof targets === "string") return targets;
      const limit = timeout === undefined ? {} : { timeoutMs: drawNumber(timeout, rng, 0) };
      return { targets, detail: { options, ...limit }, effect: { impaired: targets } };
    },
    ...actions(name, callModule),
    // A call that failed is no baseline, so it is repeated.
    isClean: ({ active = false }) => active === false,
    judge: (_instance, { before, during, after }) => ({
      effective:
        "active" in before && "active" in during
          ? before["active"] === false && during["active"] === true
          : null,
      healed: after["active"] === false,
      evidence: () => {
        const [first, second, third] = [before, during, after].map(
          ({ active = "nothing" }) => active,
        );
        const returned = `${name}: verify() returned ${first} before the fault, ${second} during it and ${third} after it`;
        if (first === true) return `${name}: verify() returned true before inject() was called`;
        return String(after["error"] ?? before["error"] ?? during["error"] ?? returned);
      },
    }),
    adviceIfIneffective: ({ evidence, effective }) =>
      effective === null
        ? "another fault or the heal came before verify() returned. Leave more time between them"
        : `${evidence}. It must return false before inject(), and true after it`,
  };
}

function actions(
  name: string,
  callModule: CallModule,
): Pick<Fault, "inject" | "probe" | "heal" | "healAgain"> {
  /** By instance: what `inject` returned, and the outcome of its latest heal. */
  const states = new WeakMap<FaultContext, Json | undefined>();
  const heals = new WeakMap<FaultContext, Observation>();

  function call(
    what: Parameters<CallModule>[0],
    context: FaultContext,
    instance: Instance,
    done: Parameters<CallModule>[3],
  ): void {
    const { options = {}, timeoutMs = timeoutDefaultMs } = instance.detail;
    const input = { nodes: instance.targets, options, state: states.get(context) };
    callModule(what, { ...input, timeoutMs: Number(timeoutMs) }, context, done);
  }

  return {
    inject: (context, instance, done) =>
      call("inject", context, instance, (error, state) => {
        states.set(context, state);
        done(error);
      }),
    probe(context, instance, done) {
      const healed = heals.get(context);
      if (healed !== undefined || instance.targets.length === 0) done(null, healed ?? {});
      else
        call("verify", context, instance, (error, active) => done(null, observed(error, active)));
    },
    // The system owes service as soon as a heal is complete, so the heal includes its verification.
    heal(context, instance, done) {
      const finish = (failure: Error | null, active?: Json): void => {
        const error = active
          ? new Error(`${name}: verify() still returns true after heal()`)
          : failure;
        heals.set(context, observed(error, active));
        done(error);
      };
      call("heal", context, instance, (error) =>
        error === null ? call("verify", context, instance, finish) : finish(error),
      );
    },
    healAgain: (_context, _instance, done) => done(null),
  };
}

function observed(error: Error | null, active: Json = null): Observation {
  return { active, ...(error !== null && { error: error.message }) };
}
