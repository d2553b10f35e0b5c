import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { RunEvents } from "../../cluster/interfaces/run-events.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import type { ClusterView } from "../fault.ts";
import { injectsIn, kindsRequested } from "../plan/fault-kinds.ts";
import type { FaultCall } from "../plan/nemesis-spec.ts";
import { findLeader, viewCluster, wholeView } from "../probes/view-cluster.ts";
import { nodesOf, type Subset } from "../targets/subsets.ts";
import { tooLate, type Unmet } from "../verdict/fault-records.ts";
import { ActiveFaults } from "./active-faults.ts";
import { Admission } from "./admission.ts";
import type { FaultRun } from "./fault-run.ts";
import type { Injection, Injector } from "./injector.ts";
import { Interpreter, type Routine, resultOf, sleep } from "./interpreter.ts";
import type { NemesisOptions } from "./nemesis-options.ts";

/** How long the nodes get to report a shard, which is unknown at the start of the load. */
const reportMs = 3000;

/** What the tasks of one schedule share: its time, its limits and its instances. A phase has a schedule of its own. */
export class Scope {
  /** `spec`, `durationMs` and `rng` are those of this schedule. */
  readonly options: NemesisOptions;
  readonly injector: Injector;
  readonly known: Injector["known"];
  readonly interpreter: Interpreter;
  readonly admission: Admission;
  readonly active: ActiveFaults = new ActiveFaults();
  /** The start of the schedule, and the time between its quiet periods, in nanoseconds of the clock. */
  readonly startedNs: number;
  readonly firstNs: number;
  readonly endNs: number;
  /** The types of the entries and steps whose first turn had not come when the schedule stopped. */
  readonly cutShort: Set<string> = new Set();
  /** The nodes that were the leader when an entry's instance began, with the latest first. */
  leaders: readonly NodeName[] = [];
  /** The fault types that were injected, or recorded as unmet. */
  readonly #accounted = new Set<string>();
  readonly #unwatch: (() => void)[] = [];
  readonly #onFinished: () => void;
  #leaderRng: Rng | undefined;

  constructor(options: NemesisOptions, injector: Injector, onFinished: () => void) {
    const { quiet, atlas: faultLimits = "within" } = options.spec;
    this.options = options;
    this.injector = injector;
    this.known = { ...injector.known, faultLimits };
    this.interpreter = new Interpreter(options.clock);
    this.admission = new Admission(options, this.known, this.active);
    this.startedNs = options.clock.now();
    this.firstNs = this.nsAt(quiet.firstMs);
    this.endNs = this.nsAt(options.durationMs - quiet.lastMs);
    this.#onFinished = onFinished;
  }

  get isFinished(): boolean {
    return this.interpreter.isStopped && this.active.size === 0;
  }

  /** Converts a time since the start of the schedule. */
  nsAt(ms: number): number {
    return this.startedNs + Math.round(ms * 1e6);
  }

  nowNs(): number {
    return this.options.clock.now();
  }

  nowMs(): number {
    return this.nowNs() / 1e6;
  }

  /** Starts an instance, which is healed at `untilNs` at the latest. */
  begin(injection: Injection, untilNs: number = this.endNs): FaultRun {
    const run = this.injector.add(injection, untilNs, () => {
      this.active.remove(run);
      if (run.isInjected) this.#accounted.add(run.fault);
      this.#onFinished();
    });
    this.active.add(run);
    run.start();
    return run;
  }

  /** Starts no more faults, lets the tree record what never happened, and heals the active faults. Idempotent. */
  stop(tree: { stop?(): void }, healAfterMs = 0): void {
    if (this.interpreter.isStopped) return;
    this.interpreter.stop();
    for (const unwatch of this.#unwatch) unwatch();
    const { faults, steps = [] } = this.options.spec;
    const view = wholeView(this.known, null);
    for (const call of [...faults, ...injectsIn(steps)])
      for (const why of this.admission.matches.problemsOf(call, view))
        this.unmet(call.fault, "target", why);
    tree.stop?.();
    if (healAfterMs === 0 || this.active.size === 0) this.active.endAll();
    else this.options.clock.setTimer(healAfterMs, () => this.active.endAll());
  }

  /** The watch ends with the schedule at the latest. */
  watch(...watched: Parameters<RunEvents["watch"]>): (() => void) | undefined {
    const unwatch = this.options.events?.watch(...watched);
    if (unwatch !== undefined) this.#unwatch.push(unwatch);
    return unwatch;
  }

  *view(): Routine<ClusterView> {
    const view = yield* resultOf<ClusterView>((done) =>
      viewCluster(this.known, this.options, done),
    );
    return view.electorates.length === 0 ? view : { ...view, leader: this.#drawLeader(null) };
  }

  /** The nodes that are in all of the subsets. Waits a moment for a subset that has no nodes. */
  *nodesIn(subsets: readonly Subset[]): Routine<readonly NodeName[]> {
    for (const untilMs = this.nowMs() + reportMs; ; yield* sleep(100)) {
      const lists = subsets.map((subset) => nodesOf(subset, wholeView(this.known, null)));
      if (lists.every((list) => typeof list !== "string"))
        return this.known.nodes.filter((node) => lists.every((list) => list.includes(node)));
      if (this.nowMs() >= untilMs) return [];
    }
  }

  /** Ignores the node `but`. */
  *findLeader(but: NodeName | null): Routine<NodeName | null> {
    if (this.electorates().length > 0) return this.#drawLeader(but);
    const known = { ...this.known, effects: this.injector.begun };
    return yield* resultOf<NodeName | null>((done) => findLeader(known, this.options, but, done));
  }

  /** The sets of nodes that each elect their own leader, such as shards. Empty if the cluster has only one leader. */
  electorates(): ClusterView["electorates"] {
    return this.known.electorates?.() ?? [];
  }

  /** A fault on the leader of an idle shard would test nothing. */
  #drawLeader(but: NodeName | null): NodeName | null {
    const leaders = this.electorates().flatMap(({ leader, isServing }) =>
      leader === null || leader === but || isServing === false ? [] : leader,
    );
    this.#leaderRng ??= this.options.rng.fork("leaders");
    return leaders.length === 0 ? null : this.#leaderRng.pick(leaders);
  }

  /** Whether this fault needs no baseline when it follows a trigger. An admin command is proven by its result. */
  isDirect(call: FaultCall): boolean {
    const fault = this.admission.faultCalled(call.fault);
    const isProvable = fault.stateProof !== undefined || fault.needs === "orders";
    return isProvable && this.options.simulated !== undefined;
  }

  skip(
    fault: string,
    reason: string,
    id: string = this.injector.ids.next(fault),
    situation?: string,
  ): undefined {
    const exclusion = this.admission.exclusions.has(reason) && {
      excluded: reason,
      ...(situation && { situation }),
    };
    this.injector.emit({ f: "skip", value: { id, fault, reason, ...exclusion } });
  }

  /** Records a fault that the end of the load left out. */
  skipRest(fault: string, stuck: string | undefined): void {
    const id = this.injector.ids.next(fault);
    this.injector.emit({
      f: "skip",
      value: { id, fault, reason: tooLate, ...(stuck && { stuck }) },
    });
  }

  /** Records a part of the schedule that never happened. */
  unmet(fault: string, unmet: Unmet, reason: string): void {
    if (this.options.isRepeat === true) return;
    this.#accounted.add(fault);
    this.injector.emit({
      f: "skip",
      value: { id: this.injector.ids.next(fault), fault, reason, unmet },
    });
  }

  /** The fault types that are not yet accounted for. Call it when no instance is active. */
  missingKinds(): string[] {
    return kindsRequested({ ...this.options.spec, swarm: false }, []).filter(
      (kind) => !this.#accounted.has(kind),
    );
  }
}
