import { traitsOf } from "../../known-faults.ts";
import type { FaultSpec } from "../../plan/nemesis-spec.ts";
import type { CallGraph, Sample } from "../../probes/call-graph.ts";
import { wholeView } from "../../probes/view-cluster.ts";
import { matchingEdges } from "../../targets/edges.ts";
import { type Routine, resultOf, sleep } from "../interpreter.ts";
import type { Scope } from "../scope.ts";

const pollMs = 200;

/** Repeats a fault on edges for each matching edge. Without any, the entry stays, so that its skip is recorded. */
export function forEachEdge({ known }: Scope, entry: FaultSpec): FaultSpec[] {
  const traits = traitsOf(entry.fault);
  const edges = traits.onEdge
    ? matchingEdges(wholeView(known, null), entry.parameters, traits)
    : [];
  return edges.length === 0
    ? [entry]
    : edges.map((edge) => ({ ...entry, parameters: { ...entry.parameters, ...edge } }));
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
    // The end of the load may cut the wait short, which says nothing about an edge.
    if (calls.stalledSince(since).length === 0 || scope.nowNs() >= scope.endNs) return;
    if (scope.nowMs() >= wait.untilMs) return calls.giveUp(since, wait.after);
  }
}
