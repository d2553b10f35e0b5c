// Combines membership changes, upgrades and admin commands with faults, as one episode (a short sequence of faults) of a search.
// An attack is a hand-written episode, and a spare is a node that starts outside the cluster.
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { inject, isolate, kill, noService, type Step } from "../../situations/step.ts";
import { Composer } from "./compose.ts";
import type { Move, Moves } from "./moves.ts";
import { activeIn, idOf, injectionsIn, type Plot } from "./plot.ts";

/** When an operator's action runs, relative to the faults of its episode. */
type Timing = "before the faults" | "into the faults" | "under a fault" | "undone into the faults";

/** One kind of action that the system file permits under `maintenance`. */
type Kind = {
  readonly actions: readonly Step[];
  readonly timings: readonly Timing[];
  /** The faults that may hit an action while it runs. Default: all. */
  readonly overlaps?: readonly string[];
  readonly attacks: readonly Plot[];
};

/** The next step does not wait until this action has finished. */
const started: Step = { background: "injection", ...noService };
const onNetwork = ["partition", "clog", "slow-links", "lossy-links", "lose-messages"];
/** An action takes anything from one round trip to many seconds. */
const delays = ["1ms..100ms", "50ms..400ms", "300ms..3s"];

export function hasMaintenance(shape: Shape): boolean {
  return kindsOf(shape).length > 0;
}

/** An episode with one of the operator's actions. */
export function withMaintenance(shape: Shape, moves: Moves, rng: Rng): Plot {
  const { actions, timings, overlaps, attacks } = rng.pick(kindsOf(shape));
  const isPromised = ({ fault }: Step): boolean => shape.isPromised(String(fault));
  const scripts = attacks.filter(({ steps }) => injectionsIn(steps).every(isPromised));
  if (scripts.length > 0 && shape.hasFailover && shape.allowsRestartAll && rng.chance(1, 3))
    return rng.pick(scripts);
  const timing = rng.pick(timings);
  const fits = ({ step }: Move): boolean =>
    timing === "before the faults" || (overlaps?.includes(String(step.fault)) ?? true);
  const own = {
    ...moves,
    conditions: moves.conditions.filter(fits),
    faults: moves.faults.filter(fits),
    promotions: moves.promotions.filter(fits),
  };
  const composer = new Composer(shape, own, rng);
  if (rng.chance(1, 3)) composer.addCondition();
  composer.addFault();
  const action = inject(rng.pick(actions), noService);
  return { steps: combine(action, timing, composer.finish(), rng.pick(delays)) };
}

function combine(action: Step, timing: Timing, faults: readonly Step[], after: string): Step[] {
  const [first, ...others] = faults;
  if (first === undefined) return [action, { after: "1s" }];
  // The action is undone only when the other nodes are back, because undoing it may stop one more.
  const heals = activeIn(faults).map((one): Step => ({ heal: idOf(one) }));
  const rest: Step[] = [...others, ...heals, { until: "ready" }];
  const next = { after, ...first };
  switch (timing) {
    case "before the faults":
      return [action, next, ...rest];
    case "into the faults":
      return [{ ...action, ...started }, next, ...rest];
    case "under a fault":
      return [first, { after, ...action, ...started }, ...rest];
    case "undone into the faults":
      return [{ ...action, background: "heal" }, { after, heal: idOf(action) }, next, ...rest];
  }
}

function kindsOf(shape: Shape): Kind[] {
  return [changesOf(shape), upgradesOf(shape), commandsOf(shape)].filter(
    ({ actions }) => actions.length > 0,
  );
}

function targetsIn({ nodes }: Shape): string[] {
  return nodes.length === 1 ? ["all"] : ["leader", "follower"];
}

/** While members change or restart, it is unknown whether `needs` allows the loss of another node. */
function timingsOfChange({ allowsRestartAll }: Shape, isUndone: boolean): Timing[] {
  if (!allowsRestartAll) return ["before the faults"];
  const timings: Timing[] = ["before the faults", "into the faults", "under a fault"];
  return isUndone ? [...timings, "undone into the faults"] : timings;
}

function changesOf(shape: Shape): Kind {
  const { maintenance: { membership, upgrade } = {}, spares = [], roles } = shape;
  // A spare has the initial version, which may be unable to join a cluster that stays upgraded.
  const hasSpares = spares.length > 0 && upgrade?.rollback !== false;
  const changes = membership ? ["removed", ...(hasSpares ? ["added", "replaced"] : [])] : [];
  // The role that has `join` and `leave` may not be the leader's.
  const targets = [...targetsIn(shape), ...(roles ? ["random"] : [])];
  // Without failover, no node would take over from a leader that has left.
  const aims = (as: string) => (shape.hasFailover || as === "added" ? targets : ["follower"]);
  return {
    actions: changes.flatMap((as) => aims(as).map((nodes) => ({ fault: "membership", as, nodes }))),
    timings: timingsOfChange(shape, true),
    overlaps: [...onNetwork, "kill", "pause"],
    attacks: [removedNodeMeetsLaggingNode, ...(hasSpares ? leaderKeepsOnlyNewcomer : [])],
  };
}

function upgradesOf(shape: Shape): Kind {
  const { upgrade } = shape.maintenance ?? {};
  const targets = upgrade ? [...targetsIn(shape), "majority", "all"] : [];
  return {
    actions: targets.map((nodes) => ({ fault: "upgrade", ...upgrade, nodes })),
    timings: timingsOfChange(shape, upgrade?.rollback !== false),
    // The upgrade itself stops and starts the processes.
    overlaps: onNetwork,
    attacks: [],
  };
}

function commandsOf(shape: Shape): Kind {
  const names = shape.maintenance?.admin ?? [];
  const commands = names.map((order): Step => ({ fault: "admin", order, mayFail: true }));
  return {
    actions: commands.flatMap((one) => targetsIn(shape).map((nodes) => ({ ...one, nodes }))),
    timings: ["before the faults", "into the faults", "under a fault"],
    attacks: shape.nodes.length > 1 ? commands.map(arrivesLate) : [],
  };
}

/** The lagging node has missed the removal, so it still counts the removed node towards its quorum. */
const removedNodeMeetsLaggingNode: Plot = {
  situation: "removed-node-meets-lagging-node",
  steps: [
    isolate(noService, { nodes: "follower" }),
    { after: "300ms..1s", fault: "membership", as: "removed", nodes: "other-follower", ...started },
    { after: "500ms..2s", ...kill(noService, { nodes: { peers: "follower" } }) },
    isolate(noService, { nodes: "leader", id: "leader" }),
    { heal: "partition" },
    { heal: "kill" },
    { until: { writes: 1 }, after: "300ms..1s" },
  ],
};

const addSpare: Step = { fault: "membership", as: "added", nodes: "leader", ...started };
/** A spare takes the side of the nodes that a partition does not target. */
const loseOldPeers = isolate(noService, { nodes: { peers: "leader" }, from: "leader" });

/** The leader and the spare must not form a second quorum. */
const leaderKeepsOnlyNewcomer: readonly Plot[] = [
  [loseOldPeers, addSpare],
  [addSpare, { after: "1ms..2s", ...loseOldPeers }],
].map((steps) => ({
  situation: "leader-keeps-only-the-joining-node",
  steps: [...steps, { after: "2s..4s" }],
}));

/** What the leader sent for a command reaches a follower after the leader has given up, and the leader never hears of the result. */
function arrivesLate(command: Step): Plot {
  return {
    situation: `${command.order}-arrives-late`,
    // A write would leave the follower behind, and so make the held messages harmless.
    load: "read-only",
    steps: [
      { fault: "clog", from: "leader", to: "follower", ...noService },
      { ...command, nodes: "follower", ...started },
      { after: "500ms..2s", fault: "clog", to: "leader", id: "responses", ...noService },
      { heal: "clog" },
      { after: "50ms..200ms", load: "split" },
      { after: "1s..2s" },
    ],
  };
}
