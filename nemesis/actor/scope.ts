import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Observation } from "../fault.ts";
import { faultKinds } from "../plan/fault-kinds.ts";
import { wholeView } from "../probes/view-cluster.ts";
import type { Unmet } from "../verdict/fault-records.ts";
import { ActiveFaults } from "./active-faults.ts";
import { Admission } from "./admission.ts";
import type { FaultRun } from "./fault-run.ts";
import type { Injection, Injector, Target } from "./injector.ts";
import type { NemesisOptions } from "./nemesis-options.ts";

/** What the runners of one schedule share: its time, its limits and its instances. A phase has a schedule of its own. */
export class Scope {
  /** `spec`, `durationMs` and `rng` are those of this schedule. */
  readonly options: NemesisOptions;
  readonly injector: Injector;
  readonly known: Injector["known"];
  readonly admission: Admission;
  readonly active: ActiveFaults = new ActiveFaults();
  /** The start of the schedule, and the time between its quiet periods, in nanoseconds of the clock. */
  readonly startedNs: number;
  readonly firstNs: number;
  readonly endNs: number;
  /** The types of the entries and steps whose first turn had not come when the schedule stopped. */
  readonly cutShort: Set<string> = new Set();
  /** The nodes that were the leader when an entry's instance began, with the latest last. */
  readonly leaders: Set<NodeName> = new Set();
  /** The fault types that were injected, or recorded as unmet. */
  readonly #accounted = new Set<string>();
  readonly #onFinished: () => void;

  constructor(options: NemesisOptions, injector: Injector, onFinished: () => void) {
    const { quiet, atlas = "within" } = options.spec;
    this.options = options;
    this.injector = injector;
    this.known = { ...injector.known, atlas };
    this.admission = new Admission(options, this.known, this.active);
    this.startedNs = options.clock.now();
    this.firstNs = this.nsAt(quiet.firstMs);
    this.endNs = this.nsAt(options.durationMs - quiet.lastMs);
    this.#onFinished = onFinished;
  }

  /** Converts a time since the start of the schedule. */
  nsAt(ms: number): number {
    return this.startedNs + Math.round(ms * 1e6);
  }

  begin(injection: Injection, onFinished?: (run: FaultRun) => void): FaultRun {
    const run = this.injector.add(injection, () => {
      this.active.remove(run);
      if (run.isInjected) this.#accounted.add(run.fault);
      onFinished?.(run);
      this.#onFinished();
    });
    this.active.add(run);
    run.start();
    return run;
  }

  /** Creates the instance of a script or sequence, which ignores other active faults. Returns a reason if there is none. */
  resolve(
    name: string,
    parameters: Observation,
    leader: NodeName | null,
    rng: Rng,
  ): Target | string {
    const fault = this.injector.faultCalled(name);
    const drawn = fault.resolve(wholeView(this.known, leader), parameters, rng);
    const instance = typeof drawn === "string" ? drawn : this.admission.complete(fault, drawn);
    return typeof instance === "string" ? instance : { fault, instance };
  }

  /** Begins a fault that a script or sequence will heal. If `target` is a reason, skips it and returns null. */
  prepare(
    id: string,
    fault: string,
    target: Target | string,
    how: Pick<Injection, "start" | "leader" | "cause" | "baseline" | "direct">,
  ): FaultRun | null {
    const atNs = how.start === "step" ? "told" : null;
    if (typeof target !== "string")
      return this.begin({ id, ...target, ...how, atNs, untilNs: this.endNs });
    this.injector.emit("skip", { id, fault, reason: target });
    return null;
  }

  /** Records a part of the schedule that never happened. */
  unmet(fault: string, unmet: Unmet, reason: string): void {
    this.#accounted.add(fault);
    this.injector.emit("skip", { id: this.injector.ids.next(fault), fault, reason, unmet });
  }

  /** Records the nodes that `each` did not reach. */
  checkTurns(fault: string, visited: ReadonlySet<NodeName>, obstacle?: string): void {
    const missed = this.known.nodes.filter((node) => !visited.has(node));
    if (missed.length === 0) return;
    const reason = `\`each\` never reached ${missed.join(", ")}: ${obstacle ?? "the time ran out"}`;
    this.unmet(fault, "turns", reason);
  }

  /** The fault types that are not yet accounted for. Call it when no instance is active. */
  missingKinds(): string[] {
    return faultKinds(this.options.spec).filter((kind) => !this.#accounted.has(kind));
  }
}
