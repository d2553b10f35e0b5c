// A boot is one start of a real cluster in a search.
// A dense boot starts a fault about once a second, without waiting for recovery.
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { withinNeeds } from "../../situations/situation.ts";
import { inject, noService, type Step } from "../../situations/step.ts";
import { formatDuration } from "../../yaml/units.ts";
import { type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import { movesOf, promiseOf } from "./moves.ts";
import { entryOf } from "./plot.ts";

/** Many short boots find more than a few long ones, because the first damage often ends a boot. */
export const denseLoadMs = 45_000;
/** Some entries find no target, and take no time. */
const entryMsMin = 300;
const gaps = ["200ms..1s", "300ms..1500ms", "500ms..2500ms"];
/** The first hits the moments around a fault, and the last outlasts an election. */
const lengths = ["1ms..300ms", "300ms..1500ms", "300ms..1500ms", "1500ms..3s"];
const isolateLeader: Step = { fault: "partition", shape: "isolate-leader", for: "2s..4s" };

/** Services and pods restart too slowly for a dense boot. */
export function mayBeDense({ application, kubernetes }: Shape): boolean {
  return application === undefined && kubernetes === undefined;
}

/** The schedule of a boot whose faults overlap. Undefined if the system promises to survive none. */
export function drawDense(shape: Shape, loadMs: number, rng: Rng): Mapping | undefined {
  const { faults, conditions } = movesOf(shape);
  // Only a script knows these roles.
  const all = [...faults, ...conditions]
    .map(({ step, lasts }): Step => ({ ...step, ...(lasts && { for: lasts }) }))
    .filter(({ nodes }) => mappingIn(nodes)["peers"] !== "follower")
    .map((step) => (step.nodes === "new-leader" ? { ...step, nodes: "leader" } : step));
  if (all.length === 0) return undefined;
  // Swarm testing: without one kind of fault, the others may do damage that it would have repaired.
  const omitted = rng.chance(1, 2) ? rng.pick(all).fault : undefined;
  const diskErrors = all.filter((step) => promiseOf(step) === "disk-errors");
  const omitsDisks = rng.chance(diskErrors.length > 0 ? 2 : 3, 4);
  const kept = all.filter(({ fault }) => {
    // These give each node a file system of its own, which costs more CPU time than all other faults.
    const { cutsPower, breaksDisk } = traitsOf(fault);
    return fault !== omitted && !(omitsDisks && (cutsPower || breaksDisk));
  });
  // Disk errors are only two of about fifty moves, and the code that handles them is the least tested.
  const stressed = diskErrors.filter((step) => kept.includes(step));
  const pickFault = (): Step =>
    rng.pick(stressed.length > 0 && rng.chance(1, 4) ? stressed : kept.length > 0 ? kept : all);
  const actions = actionsOf(shape);
  const percent = actions.length === 0 ? 0 : rng.pick([0, 20, 40]);
  const gap = rng.pick(gaps);
  const steps = Array.from({ length: Math.ceil(loadMs / entryMsMin) }, () =>
    rng.chance(percent, 100) ? rng.pick(actions) : [pickFault()],
  );
  const entries = steps
    .flat()
    .map(({ for: after = rng.pick(lengths), ...step }, at) =>
      inject(
        entryOf({ steps: [inject(step, noService), { after: String(after) }] }, at + 1),
        withinNeeds(shape),
      ),
    );
  const form = { sequential: true, overlap: true, faultLimits: "within" };
  return { ...form, episodes: formatDuration(loadMs), gap, faults: entries };
}

/** What an operator may send to any node. Some follow the isolation of the leader, and go to that node. */
function actionsOf(shape: Shape): Step[][] {
  const { maintenance: { membership, admin = [] } = {}, hasFailover, allowsRestartAll } = shape;
  const changes = (via: string): Step => ({
    fault: "membership",
    via,
    for: "1ms",
    // Without failover, no node would take over from a leader that has left.
    ...(!hasFailover && { nodes: "follower" }),
  });
  const commands = admin.map(
    (order) =>
      (nodes: string): Step => ({ fault: "admin", order, mayFail: true, nodes, for: "1ms" }),
  );
  const kinds = [...(membership && allowsRestartAll ? [changes] : []), ...commands];
  const mayIsolate = shape.isPromised("partition") && shape.nodes.length > 1;
  return kinds.flatMap((to) => [
    [to("leader")],
    [to("leader"), to("leader")],
    [to("random")],
    ...(mayIsolate ? [[isolateLeader, to("old-leader")]] : []),
  ]);
}
