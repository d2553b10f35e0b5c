import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { ElectorateView } from "../../fault.ts";
import { injectsIn } from "../../plan/fault-kinds.ts";
import { leaderUseOf } from "../../plan/leader-use.ts";
import type { Inject, Range, Step } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { type Cause, neverFired, triggerText, waitKind } from "../../plan/triggers.ts";
import { nodesIn } from "../../probes/view-cluster.ts";
import { toStoredName } from "../../stored-names.ts";
import { type Cast, castRoles, namesRole, subsetsIn, withCast } from "../../targets/roles.ts";
import type { Target } from "../admission.ts";
import type { FaultRun } from "../fault-run.ts";
import { type Routine, sleep } from "../interpreter.ts";
import type { Scope } from "../scope.ts";
import type { Task, Turn } from "../tasks.ts";
import { Baselines, type Candidate } from "./baselines.ts";
import { ScriptEvents } from "./script-events.ts";

const pollMs = 50;

/**
 * Runs one round of a step-by-step script. All faults up to the next `until` start their baseline probes before the first is
 * injected, so that probing does not delay a step.
 */
export class Script implements Task {
  obstacle: string | undefined;
  readonly #scope: Scope;
  readonly #steps: readonly Step[];
  readonly #everyMs: Range | undefined;
  readonly #rng: Rng;
  readonly #events: ScriptEvents;
  readonly #baselines: Baselines;
  readonly #hasTrigger: boolean;
  readonly #runs = new Map<string, FaultRun>();
  #count = 0;
  #turn: Turn | undefined;
  #cast: Cast = {};
  /** The sets of nodes that elect their own leader, such as shards, as they were when the roles were cast (given their nodes). */
  #electorates: readonly ElectorateView[] = [];
  /** The steps of this round whose faults are not prepared yet. */
  #unprepared: Step[] = [];
  /** How many steps have had their turn at least once. */
  #reached = 0;
  #awaited: Step["until"];

  constructor(scope: Scope, steps: readonly Step[], everyMs: Range | undefined, rng: Rng) {
    const triggers = steps.map(({ until }) => until).filter((until) => typeof until === "object");
    this.#scope = scope;
    this.#steps = steps;
    this.#everyMs = everyMs;
    this.#rng = rng;
    this.#events = new ScriptEvents(scope, triggers, rng.fork("events"));
    this.#baselines = new Baselines(scope, () => this.#candidates());
    this.#hasTrigger = triggers.length > 0;
  }

  *run(turn?: Turn): Routine<boolean> {
    const [scope, steps] = [this.#scope, this.#steps];
    yield* scope.nodesIn(injectsIn(steps).flatMap(subsetsIn));
    const needsLeader =
      steps.some(({ until }) => until === "new leader") || injectsIn(steps).some(leaderUseOf);
    const leader = yield* needsLeader ? this.#untilLeader(null) : scope.findLeader(null);
    const startedMs = scope.nowMs();
    this.#count += 1;
    this.#turn = turn;
    this.#events.sinceNs = scope.nowNs();
    this.#recast(leader, null);
    this.#unprepared = [...steps];
    if (steps[0]?.until === undefined) this.#prepare();
    this.#baselines.stop();
    if (this.#hasTrigger) this.#baselines.start();
    for (const [at, { until, afterMs, act }] of steps.entries()) {
      if (until !== undefined) this.#prepare(yield* this.#until(until));
      yield* sleep(drawMs(afterMs, this.#rng));
      this.#reached = Math.max(this.#reached, at + 1);
      const run = act && this.#runs.get(act.id);
      if (act === undefined || run === undefined) continue;
      this.#events.sinceNs = scope.nowNs();
      yield* run.step(act.kind);
    }
    return yield* this.#untilNextRound(startedMs);
  }

  stop(): void {
    const [scope, until] = [this.#scope, this.#awaited];
    this.#baselines.stop();
    this.obstacle = until && `the script was waiting for \`${triggerText(until)}\``;
    const left = this.#steps.slice(this.#reached);
    const missed = injectsIn(left).map(({ fault }) => fault);
    const isOwed = !this.#steps.slice(0, this.#reached + 1).some(({ optional }) => optional);
    if (until === undefined && isOwed) for (const fault of missed) scope.cutShort.add(fault);
    const waiting = left.find((step) => step.until !== undefined);
    // Where the load ended before a wait began, the faults after it have their own claims.
    if (!waiting?.until || waiting.optional || this.#count > 1 || (!until && missed[0])) return;
    for (const fault of missed[0] ? missed : [waitKind])
      scope.unmet(fault, "trigger", neverFired(waiting.until));
  }

  /** When another round is due, heals the faults that this one left active. Returns whether there is time for that round. */
  *#untilNextRound(startedMs: number): Routine<boolean> {
    const scope = this.#scope;
    const hasNewNodes = this.#turn !== undefined && this.#count < this.#turn.count;
    if (this.#everyMs === undefined && !hasNewNodes) return false;
    const neededMs = hasNewNodes ? 0 : scope.nowMs() - startedMs;
    yield* sleep(startedMs + drawMs(this.#everyMs, this.#rng) - scope.nowMs());
    const runs = [...this.#runs.values()];
    this.#runs.clear();
    for (const run of runs) run.end();
    while (runs.some(({ phase }) => phase !== "finished")) yield* sleep(pollMs);
    yield* sleep(0);
    return scope.nowMs() + neededMs <= scope.endNs / 1e6;
  }

  *#until(until: NonNullable<Step["until"]>): Routine<Cause | undefined> {
    let cause: Cause | undefined;
    this.#awaited = until;
    if (until === "new leader") yield* this.#untilNewLeader();
    else cause = { trigger: until, event: yield* this.#events.next(until) };
    this.#awaited = undefined;
    this.#cast = { ...this.#cast, "event-node": cause ? cause.event.node : this.#cast.leader };
    return cause;
  }

  /** With several leaders, a change of any one counts. The leader of another shard is not a new leader. */
  *#untilNewLeader(): Routine {
    const oldLeader = this.#cast.leader ?? null;
    if (this.#electorates.length === 0) this.#electorates = this.#scope.electorates();
    if (this.#electorates.length === 0)
      return this.#recast(yield* this.#untilLeader(oldLeader), oldLeader);
    for (; ; yield* sleep(pollMs)) {
      for (const { name, leader } of this.#scope.electorates()) {
        const old = this.#electorates.find((one) => one.name === name)?.leader;
        if (leader && old && leader !== old) return this.#recast(leader, old);
      }
    }
  }

  #recast(leader: NodeName | null, oldLeader: NodeName | null): void {
    this.#electorates = this.#scope.electorates();
    const led = this.#electorates.find((one) => one.leader === leader);
    const nodes = led?.nodes ?? nodesIn(this.#scope.known);
    this.#cast = castRoles(nodes, leader, oldLeader, this.#rng);
  }

  *#untilLeader(but: NodeName | null): Routine<NodeName> {
    for (; ; yield* sleep(pollMs)) {
      const leader = yield* this.#scope.findLeader(but);
      if (leader !== null) return leader;
    }
  }

  /** Prepares the faults from this step up to the next step that has `until`. */
  #prepare(cause?: Cause): void {
    const next = this.#unprepared.findIndex(({ until }, at) => at > 0 && until !== undefined);
    const steps = this.#unprepared.splice(0, next === -1 ? Infinity : next);
    const reaction = steps.find(({ act }) => act !== undefined)?.act;
    for (const act of injectsIn(steps)) {
      const id = this.#scope.injector.ids.next(act.id, [act, this.#turn?.node]);
      const target = this.#resolve(act, this.#cast);
      if (typeof target === "string") {
        this.#scope.skip(act.fault, target, id);
        continue;
      }
      const run = this.#scope.begin({
        id,
        ...target,
        timing: { kind: "step" },
        direct: this.#isDirect(act),
        leader: this.#cast.leader,
        cause: act === reaction ? cause : undefined,
        baseline: cause && this.#baselines.take({ ...target, id: act.id }, cause.event.node),
      });
      this.#runs.set(act.id, run);
      if (namesRole(act.parameters, "each")) this.#turn?.runs.push(run);
    }
  }

  /** A script that waits for a trigger must keep pace with it, so the simulator spares its faults the baseline. */
  #isDirect(act: Inject): boolean {
    return this.#hasTrigger && this.#scope.isDirect(act);
  }

  #resolve(act: Inject, cast: Cast): Target | string {
    const call = withCast(act, { ...cast, each: this.#turn?.node });
    const rng = this.#rng.fork(`${toStoredName(act.id)}-${this.#count}`);
    return this.#scope.admission.resolveAlone({ ...call, rng }, cast.leader ?? null);
  }

  /** The instances that the steps after the next event may ask for, whichever node it happens on. */
  #candidates(): Candidate[] {
    const acts = injectsIn(this.#unprepared).filter((act) => !this.#isDirect(act));
    return acts.flatMap((act) =>
      this.#scope.known.nodes.flatMap((node) => {
        const target = this.#resolve(act, { ...this.#cast, "event-node": node });
        return typeof target === "string" ? [] : { ...target, id: act.id };
      }),
    );
  }
}
