import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import type { Rng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { inject, noService, type Part, type Step } from "../../situations/step.ts";
import { mappingIn } from "../../yaml/yaml-source.ts";
import type { Move, Moves } from "./moves.ts";
import { activeIn, idOf, injectionsIn } from "./plot.ts";

const [atOnce, soon, later] = ["1ms..50ms", "50ms..400ms", "500ms..2s"];
const leaderShapes = ["isolate-leader", "deafen-leader", "leader-in-minority"];

/**
 * Writes an episode, which is a short random sequence of faults in a search. It may start with a condition, such as a slow disk,
 * which stays active during the other faults. The system need not serve requests during a fault that is chosen here.
 */
export class Composer {
  readonly steps: Step[] = [];
  readonly #shape: Shape;
  readonly #moves: Moves;
  readonly #rng: Rng;

  constructor(shape: Shape, moves: Moves, rng: Rng) {
    this.#shape = shape;
    this.#moves = moves;
    this.#rng = rng;
  }

  get faultCount(): number {
    return injectionsIn(this.steps).length;
  }

  addCondition(): void {
    const { conditions } = this.#moves;
    if (conditions.length > 0) this.#inject(this.#rng.pick(conditions), {});
  }

  /** Adds a fault during the earlier ones, right before their heal, or during the recovery from them. */
  addFault(): void {
    const wait = this.#drawWait();
    const hasNewLeader = [...this.steps, wait].some(({ until }) => until === "new leader");
    const possible = this.#moves.faults.filter(
      (move) => this.#fits(move) && (hasNewLeader || move.step.nodes !== "new-leader"),
    );
    if (possible.length === 0) return;
    const move = this.#rng.pick(possible);
    const earlier = this.#activeFaults();
    const inTheWay = earlier.filter((one) => areRivals(one, move.step));
    const order = inTheWay.length > 0 ? "before" : this.#rng.pick(["before", "after", "never"]);
    const healed = inTheWay.length > 0 ? inTheWay : earlier.slice(0, 1);
    if (order === "before" && healed.length > 0) {
      this.#heal(healed, wait);
      this.#inject(move, this.#drawWait());
      return;
    }
    this.#inject(move, wait);
    if (order === "after") this.#heal(healed, {});
  }

  /** Lets the last fault act. The faults may then be healed one by one, so that some nodes must serve without the others. */
  finish(): Step[] {
    if (this.#rng.chance(1, 2) && this.#promoteVictim()) return this.steps;
    const active = this.#activeFaults();
    const staysLonger = activeIn(this.steps).length > 1 && this.#rng.chance(1, 2);
    if (staysLonger && active.length > 0) this.#heal([this.#rng.pick(active)], this.#drawWait());
    if (activeIn(this.steps).length > 0) this.steps.push(this.#drawWait());
    return this.steps;
  }

  /** A node's state is hidden until it leads, which it usually does after all its peers have restarted. Returns false if they may not. */
  #promoteVictim(): boolean {
    const victims = injectionsIn(this.steps).flatMap((one) =>
      this.#isCondition(one) ? [] : victimOf(one),
    );
    const moves = this.#moves.promotions.filter(({ step }) =>
      victims.includes(mappingIn(step.nodes)["peers"]),
    );
    if (moves.length === 0) return false;
    this.#heal(this.#activeFaults(), this.#drawWait());
    this.#inject(this.#rng.pick(moves), { until: "ready", after: "100ms..600ms" });
    this.#heal(activeIn(this.steps), { after: "200ms..600ms" });
    return true;
  }

  /** Continues with the steps of another episode, unless they need the same kind of fault as the condition. */
  addAll(steps: readonly Step[]): boolean {
    if (steps.some(({ fault }) => fault && this.steps.some((own) => own.fault === fault)))
      return false;
    if (this.steps.length > 0) this.steps.push(this.#drawWait());
    this.steps.push(...steps);
    return true;
  }

  #inject({ step }: Move, wait: Step): void {
    const own: Part = this.steps.length > 0 && { ...wait, id: `fault-${this.faultCount + 1}` };
    this.steps.push(inject(own, step, noService));
  }

  #heal(injections: readonly Step[], wait: Step): void {
    this.steps.push(...injections.map((one, at) => ({ ...(at === 0 && wait), heal: idOf(one) })));
  }

  /** The active faults other than a condition. */
  #activeFaults(): Step[] {
    return activeIn(this.steps).filter((one) => !this.#isCondition(one));
  }

  #isCondition(one: Step): boolean {
    return this.#moves.conditions.some(({ step }) => isAlike(step, one));
  }

  #fits({ step }: Move): boolean {
    // A node has one disk fault at a time.
    if (isOnDisk(step)) return !activeIn(this.steps).some(isOnDisk);
    return !stopsTooMany([...this.steps, step], this.#shape);
  }

  /** The time after the latest action. */
  #drawWait(): Step {
    const [rng, last = {}] = [this.#rng, this.steps.at(-1)];
    const healed = injectionsIn(this.steps).find((one) => idOf(one) === last.heal);
    const { conditions, faults } = this.#moves;
    const lasts = [...conditions, ...faults].find(({ step }) => isAlike(step, last))?.lasts;
    if (lasts !== undefined) return { after: lasts };
    const latest = this.#activeFaults().at(-1);
    const after = rng.pick([atOnce, soon, soon, later, later]);
    if (healed && stops(healed) && rng.chance(1, 2)) return { until: "ready", after };
    const awaitsFailover =
      this.#shape.hasFailover && latest !== undefined && hitsLeader(latest) && rng.chance(3, 4);
    const isAwaited = this.steps.slice(this.steps.indexOf(latest ?? {})).some(isWaitForLeader);
    return awaitsFailover && !isAwaited ? { until: "new leader", after } : { after };
  }
}

/**
 * Without `restartAll`, an application loses one service in an episode. In a cluster, `needs` decides during the run.
 * A data store is stopped at most once, because a starting process may miss the signal, and would then be killed.
 */
function stopsTooMany(steps: readonly Step[], { application, allowsRestartAll }: Shape): boolean {
  if (application === undefined) return false;
  const stopped = steps
    .filter(({ fault }) => traitsOf(fault).killsProcess)
    .flatMap(({ nodes }) => [nodes].flat(2).map((one) => mappingIn(one)["role"]));
  return (
    (!allowsRestartAll && steps.filter(stops).length > 1) ||
    application.unkillable.some((store) => stopped.filter((role) => role === store).length > 1)
  );
}

function isWaitForLeader({ until, fault }: Step): boolean {
  return until === "new leader" && fault === undefined;
}

function isAlike(one: Step, other: Step): boolean {
  return one.fault === other.fault && one.kind === other.kind;
}

export function restarts({ fault }: Step): boolean {
  const { killsProcess, cutsPower, onEdge } = traitsOf(fault);
  return killsProcess || cutsPower || onEdge === "kills-caller";
}

function stops(step: Step): boolean {
  return traitsOf(step.fault).freezes || restarts(step);
}

function isOnDisk({ fault }: Step): boolean {
  return traitsOf(fault).breaksDisk === true;
}

function victimOf({ nodes, shape }: Step): unknown[] {
  return [leaderShapes.includes(String(shape)) ? "leader" : nodes];
}

function hitsLeader(step: Step): boolean {
  const { nodes, shape } = step;
  const isOnLeader = nodes === "leader" || nodes === "new-leader";
  return (isOnLeader && !isOnDisk(step)) || leaderShapes.includes(String(shape));
}

/** Whether both may need the same process or the same calls. */
function areRivals(one: Step, other: Step): boolean {
  if (traitsOf(one.fault).onEdge && traitsOf(other.fault).onEdge) return true;
  if (![one, other].every((step) => stops(step) || isOnDisk(step))) return false;
  const [first, second] = [one, other].map(({ nodes }) => {
    const name = typeof nodes === "string" ? nodes : mappingIn(nodes)["role"];
    return name === "all" ? undefined : name;
  });
  return first === undefined || second === undefined || first === second;
}
