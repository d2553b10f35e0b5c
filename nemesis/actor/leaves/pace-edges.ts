import { traitsOf } from "../../known-faults.ts";
import type { FaultSpec } from "../../plan/nemesis-spec.ts";
import type { CallGraph, Sample } from "../../probes/call-graph.ts";
import { wholeView } from "../../probes/view-cluster.ts";
import { matchingEdges } from "../../targets/edges.ts";
import { type Routine, resultOf, sleep } from "../interpreter.ts";
import type { Scope } from "../scope.ts";

// How a sequential schedule treats an application's edges. An edge is a pair of services of which one calls the other.

const pollMs = 200;

/** Repeats a fault on edges for each matching edge. Without any, the entry stays, so that its skip is recorded. */
export function forEachEdge({ known, injector }: Scope, entry: FaultSpec): FaultSpec[] {
  const traits = traitsOf(entry.fault);
  const edges = traits.onEdge
    ? matchingEdges(
        { ...wholeView(known, null), edges: injector.calls?.edges ?? [] },
        entry.parameters,
        traits,
      )
    : [];
  return edges.length === 0
    ? [entry]
    : edges.map((edge) => ({ ...entry, parameters: { ...entry.parameters, ...edge } }));
}

/** Moves a result of `forEachEdge` to where its calls go now, unless the schedule has `written` an end of the edge. */
export function rerouted({ injector }: Scope, entry: FaultSpec, written: FaultSpec): FaultSpec {
  const { caller, callee } = entry.parameters;
  if (written.parameters["caller"] ?? written.parameters["callee"]) return entry;
  const route = injector.calls?.movedTo({ caller: String(caller), callee: String(callee) });
  return route ? { ...entry, parameters: { ...entry.parameters, ...route } } : entry;
}

/** Waits for `healthyMs`, and until every busy edge has traffic. A worker may have no other sign of life. */
export function* untilCallsResume(
  scope: Scope,
  calls: CallGraph,
  wait: {
    readonly healthyMs: number;
    readonly untilMs: number;
    readonly after: string | undefined;
  },
): Routine {
  const sample = () => resultOf<Sample>((done) => calls.sample(done));
  const since = yield* sample();
  for (let ms = Math.max(pollMs, wait.healthyMs); ; ms = pollMs) {
    yield* sleep(ms);
    yield* sample();
    calls.followFailovers(since);
    // The end of the load may cut the wait short, which says nothing about an edge.
    if (calls.stalledSince(since).length === 0 || scope.nowNs() >= scope.endNs) return;
    if (scope.nowMs() >= wait.untilMs) return calls.giveUp(since, wait.after);
  }
}
