import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { quorumSize, spareCount } from "../../cluster/interfaces/topology.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import { type Effect, marked } from "../effect.ts";
import type { ClusterView, Fault, Instance } from "../fault.ts";
import { hasLimits } from "../plan/fault-limits.ts";
import type { FaultCall, FaultSpec } from "../plan/nemesis-spec.ts";
import { type Known, wholeView } from "../probes/view-cluster.ts";
import { subsetsIn } from "../targets/roles.ts";
import { subsetName } from "../targets/subsets.ts";
import { anotherActive } from "../verdict/fault-records.ts";
import { hasQuorums, withShards } from "../verdict/quorums.ts";
import { whyNotRestarted, whyNotSurvivable } from "../verdict/survivable.ts";
import type { ActiveFaults } from "./active-faults.ts";
import type { NemesisOptions } from "./nemesis-options.ts";
import { SubsetMatches } from "./subset-matches.ts";

/** A restart that takes longer than this no longer holds up every other fault. */
const slowRestartMs = 10_000;

/** A fault as the schedule asks for it, before `rng` has chosen its targets and values. */
export type Draw = FaultCall & Pick<FaultSpec, "unless"> & { readonly rng: Rng };
/** A fault with all choices made. Its target nodes are in `instance.targets`. */
export type Target = { readonly fault: Fault; readonly instance: Instance };

/** Decides whether an instance may start, given the active faults of its schedule, the fault limits and the driver. */
export class Admission {
  readonly matches: SubsetMatches = new SubsetMatches();
  /** The reasons so far that lie in how the system is deployed, so that no longer run would remove them. */
  readonly exclusions: Set<string> = new Set();
  readonly #options: NemesisOptions;
  readonly #known: Known;
  readonly #active: ActiveFaults;
  #firstSurplus: readonly NodeName[] = [];

  constructor(options: NemesisOptions, known: Known, active: ActiveFaults) {
    this.#options = options;
    this.#known = known;
    this.#active = active;
  }

  /** Returns a random instance, or a short reason why none is possible right now. */
  resolve(draw: Draw, view: ClusterView): Target | string {
    const { overlap } = this.#options.spec;
    const slow = overlap ? [] : this.#slowRestarts();
    if (!overlap && this.#active.size > slow.length) return anotherActive;
    return this.resolveAtOnce(draw, view, slow);
  }

  /** As `resolve`, for a fault that does not wait for others. It must leave every quorum next to the `slow` restarts. */
  resolveAtOnce(draw: Draw, view: ClusterView, slow: readonly Effect[] = []): Target | string {
    const fault = this.faultCalled(draw.fault);
    this.matches.note(draw, view);
    const drawn = fault.resolve(view, draw.parameters, draw.rng);
    const target = typeof drawn === "string" ? drawn : this.#fit(fault, withOutage(draw, drawn));
    if (typeof target === "string") return target;
    const { effect } = target.instance;
    // A schedule without overlap did not ask for two faults that together take a quorum away.
    if (
      slow.length > 0 &&
      !hasQuorums(withShards(view.topology, view.electorates), [...slow, effect])
    )
      return `${marked(slow, "down").join(", ")} had not finished restarting`;
    return this.#known.faultLimits === "beyond" ? target : (this.#whyNot(effect) ?? target);
  }

  /** As `resolve`, for a script or a sequential schedule, which chooses its targets as if no other fault were active. */
  resolveAlone(draw: Draw, leader: NodeName | null): Target | string {
    const view = { ...wholeView(this.#known, leader), firstSurplus: this.#firstSurplus };
    this.matches.note(draw, view);
    const drawn = this.faultCalled(draw.fault).resolve(view, draw.parameters, draw.rng);
    if (typeof drawn === "string") return drawn;
    if (draw.parameters["nodes"] === "first-surplus") this.#firstSurplus = drawn.targets;
    return (
      this.whyNeeded(draw, lostBy({ instance: drawn })) ??
      this.complete(draw.fault, withOutage(draw, drawn))
    );
  }

  /** Returns a scripted instance with its full effect, or the reason why it is skipped. */
  complete(name: string, instance: Instance): Target | string {
    const fault = this.faultCalled(name);
    const own = fault.effectOf?.(instance, this.#known) ?? instance.effect;
    if (typeof own === "string") return own;
    const { excused } = instance.effect;
    const effect = excused === undefined ? own : { ...own, excused };
    // A member that leaves by the system's own commands may lose its files, as on a real disk.
    const isErased = this.#known.roster !== undefined && effect.away !== undefined;
    const whyNot = hasLimits(this.#options.spec, this.#known.hasRealDisks || isErased)
      ? this.#whyNot(effect)
      : whyNotRestarted(this.#known.effects(), effect);
    return whyNot ?? this.#fit(fault, { ...instance, effect });
  }

  faultCalled(name: string): Fault {
    const fault = this.#options.faults.get(name);
    if (fault === undefined) throw new Error(`unknown fault ${name}`);
    return fault;
  }

  #fit(fault: Fault, given: Instance): Target | string {
    const instance = fault.fit?.(given, this.#options.control.capabilities) ?? given;
    if (typeof instance === "string") return instance;
    return fault.replacesPods ? this.#fitToPods(fault, instance) : { fault, instance };
  }

  /** Only the running pods show whether they would return, and with their data. One that loses its data counts as wiped. */
  #fitToPods(fault: Fault, instance: Instance): Target | string {
    const { control, spec, survivesDataLoss } = this.#options;
    const exclude = (reason: string): string => {
      this.exclusions.add(reason);
      return reason;
    };
    const losses = new Map<NodeName, string>();
    for (const node of instance.targets) {
      const pod = control.pods?.describe(node);
      if (!pod) return `${node} has no pod`;
      if (!pod.isManaged) return exclude(`no controller would replace the pod of ${node}`);
      if (pod.volatileData !== null) losses.set(node, pod.volatileData);
    }
    if (losses.size === 0) return { fault, instance };
    const [forgets, [volume]] = [[...losses.keys()], losses.values()];
    const effect = { ...instance.effect, forgets, damaged: forgets };
    const whyNot = hasLimits(spec, true) ? this.#whyNot(effect) : null;
    if (whyNot === null) return { fault, instance: { ...instance, effect } };
    const limit = survivesDataLoss ? whyNot : "`survives` lacks `data-loss`";
    return exclude(`${forgets.join(", ")} would lose ${volume}, and ${limit}`);
  }

  /** Implements `unless: unavailable`, for an entry that takes these nodes away. */
  whyNeeded(draw: Omit<Draw, "rng">, targets: readonly NodeName[]): string | null {
    if (draw.unless !== "unavailable") return null;
    const view = wholeView(this.#known, null);
    const group = withShards(view.topology, view.electorates).groups.find(
      (one) => spareCount(one, targets) < 0,
    );
    if (group === undefined) return null;
    const what = subsetsIn(draw).map(subsetName).join(", ") || targets.join(", ");
    const lost = targets.filter((node) => group.nodes.includes(node)).join(", ");
    return `${what} was left out, because \`needs\` requires ${quorumSize(group)} of ${group.nodes.length} nodes of ${group.name}, which would lose ${lost}`;
  }

  #slowRestarts(): Effect[] {
    const beforeNs = this.#options.clock.now() - slowRestartMs * 1e6;
    return this.#active
      .restarting()
      .flatMap(({ healedNs, instance }) => ((healedNs ?? 0) < beforeNs ? instance.effect : []));
  }

  #whyNot(effect: Effect): string | null {
    const { topology, electorates, effects } = this.#known;
    const current = withShards(topology, electorates?.());
    return whyNotSurvivable(current, effects(), effect, this.#options.survivesDataLoss);
  }
}

/** Nodes with only these marks are still running and connected. */
const presentMarks: readonly string[] = ["excused", "slow", "lossy", "skewed", "disks"];

/** The nodes that the instance may take away from their quorums. */
export function lostBy({ instance }: Pick<Target, "instance">): NodeName[] {
  const { effect, targets, detail } = instance;
  // The commands of a search are declared safe on any node and at any time.
  if (detail["mayFail"]) return [];
  return Object.keys(effect).every((mark) => presentMarks.includes(mark)) ? [] : [...targets];
}

/** Implements `outage: allowed`. The effect carries the excuse, so that a replay and the verdict have it too. */
function withOutage({ outage }: FaultCall, instance: Instance): Instance {
  if (outage === undefined) return instance;
  return { ...instance, effect: { ...instance.effect, excused: instance.targets } };
}
