import type { Clock, NodeName, Timer } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Observation } from "../fault.ts";
import type { Act, NemesisSpec, Step } from "../plan/nemesis-spec.ts";
import { drawMs } from "../plan/plan-faults.ts";
import { castRoles, withCast } from "../targets/roles.ts";
import type { FaultRun } from "./fault-run.ts";

/** The polling interval while waiting for a leader. */
const pollMs = 50;

export type StepsRunnerOptions = Required<Pick<NemesisSpec, "steps">> &
  Pick<NemesisSpec, "everyMs"> & {
    /** No repetition starts after this time, in clock milliseconds. */
    readonly endMs: number;
    readonly nodes: readonly NodeName[];
    readonly clock: Clock;
    readonly rng: Rng;
    /** Finds the leader, ignoring the node `but`. The result is null if no leader is known. */
    readonly findLeader: (but: NodeName | null, done: (leader: NodeName | null) => void) => void;
    /** Creates a fault that waits for its `begin` call. Returns null if the fault has no target. */
    readonly prepare: (asked: Asked) => FaultRun | null;
  };

export type Asked = {
  readonly id: string;
  readonly fault: string;
  readonly parameters: Observation;
  /** Null if no leader is known. */
  readonly leader: NodeName | null;
};

/**
 * Runs the steps of a script in order, each when the previous one is done, and then repeats the script. All faults up to the
 * next leader change start their baseline probes before the first is injected, so that probing does not delay a step.
 */
export class StepsRunner {
  readonly #options: StepsRunnerOptions;
  readonly #runs = new Map<string, FaultRun>();
  #timer: Timer | null = null;
  #isStopped = false;
  #count = 0;
  #startedMs = 0;
  #leader: NodeName | null = null;

  constructor(options: StepsRunnerOptions) {
    this.#options = options;
  }

  /** Starts after the delay, as soon as there is a leader. Steps that name no roles start without a leader. */
  start(delayMs: number): void {
    const begin = (leader: NodeName | null): void => {
      this.#count += 1;
      this.#startedMs = this.#nowMs();
      this.#enter(leader, null, 0);
      this.#runStep(0);
    };
    this.#after(delayMs, () =>
      this.#options.findLeader(null, (leader) => {
        if (this.#isStopped) return;
        if (leader !== null || !this.#options.steps.some(isAboutLeaders)) begin(leader);
        else this.#after(pollMs, () => this.#untilLeader(null, begin));
      }),
    );
  }

  /** Starts no more steps. Active faults stay active. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #runStep(at: number): void {
    const step = this.#options.steps[at];
    if (step === undefined) {
      this.#repeat();
      return;
    }
    const act = (): void =>
      this.#after(drawMs(step.afterMs, this.#options.rng), () =>
        this.#act(step.act, () => this.#runStep(at + 1)),
      );
    if (step.until === undefined) {
      act();
      return;
    }
    this.#untilLeader(this.#leader, (leader) => {
      this.#enter(leader, this.#leader, at);
      act();
    });
  }

  #act(act: Act | undefined, done: () => void): void {
    const run = act === undefined ? undefined : this.#runs.get(act.id);
    const next = (): void => {
      if (!this.#isStopped) done();
    };
    if (run === undefined) next();
    else if (act?.kind === "inject") run.begin(next);
    else run.heal(next);
  }

  /** Assigns the roles, and prepares the faults from this step up to the next step that waits for a new leader. */
  #enter(leader: NodeName | null, oldLeader: NodeName | null, at: number): void {
    const { steps, nodes, rng, prepare } = this.#options;
    this.#leader = leader;
    const cast = castRoles(nodes, leader, oldLeader, rng);
    const next = steps.findIndex(({ until }, other) => other > at && until !== undefined);
    for (const { act } of steps.slice(at, next === -1 ? steps.length : next)) {
      if (act?.kind !== "inject") continue;
      const parameters = withCast(act.parameters, cast);
      const run = prepare({ id: `${act.id}-${this.#count}`, fault: act.fault, parameters, leader });
      if (run !== null) this.#runs.set(act.id, run);
    }
  }

  /** Repeats the script. When the repetition is due, it first heals the faults that the script left active. */
  #repeat(): void {
    const { everyMs, endMs } = this.#options;
    if (everyMs === undefined) return;
    const lastedMs = this.#nowMs() - this.#startedMs;
    const dueMs = this.#startedMs + drawMs(everyMs, this.#options.rng);
    this.#after(Math.max(0, dueMs - this.#nowMs()), () => {
      for (const run of this.#runs.values()) run.end();
      this.#untilFinished(() => {
        this.#runs.clear();
        if (this.#nowMs() + lastedMs <= endMs) this.start(0);
      });
    });
  }

  #untilFinished(done: () => void): void {
    if ([...this.#runs.values()].every(({ phase }) => phase === "finished")) done();
    else this.#after(pollMs, () => this.#untilFinished(done));
  }

  #untilLeader(but: NodeName | null, done: (leader: NodeName) => void): void {
    this.#options.findLeader(but, (leader) => {
      if (this.#isStopped) return;
      if (leader !== null) done(leader);
      else this.#after(pollMs, () => this.#untilLeader(but, done));
    });
  }

  #nowMs(): number {
    return this.#options.clock.now() / 1e6;
  }

  #after(delayMs: number, call: () => void): void {
    if (!this.#isStopped) this.#timer = this.#options.clock.setTimer(delayMs, call);
  }
}

/** Whether the step waits for a leader, or its fault needs to know the leader. */
function isAboutLeaders({ until, act }: Step): boolean {
  if (until !== undefined) return true;
  return act?.kind === "inject" && /leader|follower|transfer/.test(JSON.stringify(act));
}
