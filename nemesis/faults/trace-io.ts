import type { IoTrace } from "../../cluster/interfaces/file-operations.ts";
import type { Effect } from "../effect.ts";
import type { Fault, Instance, Observation, Observations } from "../fault.ts";
import { allAre, probeStatus } from "../probes/status-probe.ts";
import { partOf } from "../probes/stop-probe.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { probeStates } from "./shared/engine-states.ts";
import { duringSchema, endTraces, startTraces } from "./shared/io-fault.ts";

/** The traces in one observation of this fault, by node. */
function tracesIn(look: Observation | undefined): [string, IoTrace][] {
  return Object.entries((look?.["io"] ?? {}) as Record<string, IoTrace>);
}

/** Empty for any other fault. */
export function fileOperationsIn(record: {
  readonly fault: string;
  readonly looks: Partial<Observations>;
}): { fileOperations?: Record<string, IoTrace["counts"]> } {
  if (record.fault !== fault.name) return {};
  const counts = tracesIn(record.looks.after).map(([node, trace]) => [node, trace.counts]);
  return { fileOperations: Object.fromEntries(counts) };
}

/** A traced node is slow, so the system owes no service. */
function effectOf({ targets, detail }: Omit<Instance, "effect">): Effect {
  return { [detail["during"] === "restart" ? "down" : "impaired"]: targets, excused: targets };
}

function describe([node, { counts, complaint }]: [string, IoTrace]): string {
  const all = Object.entries(counts).map(([operation, count]) => `${operation} (${count})`);
  return `${node}: ${complaint ?? (all.join(", ") || "no operation in a data directory")}`;
}

export const fault: Fault = {
  name: "trace-io",
  summary: "Count the file operations of nodes, which slows them down",
  examples: ["{ fault: trace-io, nodes: all, at: 5s, for: 20s }"],
  needs: "trace-io",
  display: () => ({ clause: "was traced", participle: "traced" }),
  parameters: { nodes: nodesSchema, during: duringSchema },
  required: [],

  resolve(view, { nodes, during = "load" }, rng) {
    const targets = drawNodes(nodes, view, rng);
    if (typeof targets === "string") return targets;
    const instance = { targets, detail: { during } };
    return { ...instance, effect: effectOf(instance) };
  },

  detail: () => ({ during: duringSchema }),
  effectOf,
  inject: (context, instance, done) => startTraces(context, instance, null, done),
  heal: endTraces,

  probe: (context, instance, done) =>
    probeStates("io")(context, instance, (error, io) =>
      probeStatus(context, instance, (_, answers) => done(error, { answers, io })),
    ),

  judge(_instance, looks) {
    const isTraced = (look: Observation) => tracesIn(look).some(([, one]) => one.isTracing);
    return {
      effective:
        tracesIn(looks.after).every(([, one]) => !one.complaint) &&
        (isTraced(looks.during) || null),
      healed: !isTraced(looks.after) && allAre(partOf(looks, "answers").after, "answers"),
      evidence: () => tracesIn(looks.after).map(describe).join(". ") || "not measured",
    };
  },
};
