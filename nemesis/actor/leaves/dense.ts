// Runs a sequential schedule with `overlap`. Each entry starts one gap after the previous one, whether or not that one is
// healed, so faults hit elections, restarts and each other. The system owes no service until the last heal.
//
// Take a kill of n1 for 2 s, a partition of n2 for 1 s and a gap of 500 ms. The partition begins while n1 is down, and ends
// before n1 restarts. If no write succeeds for some seconds, further faults would test nothing, so the next one waits.

import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { FaultSpec, Range } from "../../plan/nemesis-spec.ts";
import { drawMs } from "../../plan/plan-faults.ts";
import { quietOf, withoutLeader } from "../../plan/sequence.ts";
import { withCast } from "../../targets/roles.ts";
import { areHealed } from "../../verdict/survivable.ts";
import { lostBy } from "../admission.ts";
import { againMs, type FaultRun } from "../fault-run.ts";
import { poll, type Routine, sleep } from "../interpreter.ts";
import type { NemesisOptions } from "../nemesis-options.ts";
import type { Scope } from "../scope.ts";
import type { Task } from "../tasks.ts";
import { Recovery } from "./recovery.ts";

const gapMs: Range = { from: 300, to: 1500 };
/** After this long without an acknowledged write, the next fault waits for one. */
const unwrittenMs = 3000;
/** The system then serves for this long, so that the next faults meet new data. */
const restMs: Range = { from: 300, to: 2000 };

type Load = NonNullable<NemesisOptions["sequence"]>;

export class Dense implements Task {
  readonly #scope: Scope;
  readonly #load: Load;
  readonly #rng: Rng;
  readonly #recovery: Recovery;
  /** The nodes that faults have taken away since the system last recovered. A healed node may not have caught up yet. */
  #lost: NodeName[] = [];
  /** The leader when the previous fault began, which that fault may have cut off. */
  #oldLeader: NodeName | undefined;
  #latest: FaultRun | undefined;

  constructor(scope: Scope, load: Load, rng: Rng) {
    this.#scope = scope;
    this.#load = load;
    this.#rng = rng;
    this.#recovery = new Recovery(scope, load, rng);
  }

  *run(): Routine<boolean> {
    const scope = this.#scope;
    const { spec, durationMs } = scope.options;
    const { recoveryMs, leadership, writesMin, onEnd } = this.#load;
    yield* sleep(quietOf(spec).firstMs - spec.quiet.firstMs);
    this.#recovery.noteWriters(scope.startedNs);
    const endMs = Math.min(scope.nowMs() + (spec.episodes?.limitMs ?? Infinity), scope.endNs / 1e6);
    for (const entry of spec.faults) {
      const limitMs = Math.min(endMs, scope.nowMs() + recoveryMs);
      if (!this.#isServing()) {
        yield* this.#untilWritten(scope.nowNs(), limitMs);
        yield* sleep(drawMs(restMs, this.#rng));
      }
      if (scope.nowMs() >= limitMs || !(yield* this.#attempt(entry))) break;
    }
    scope.active.endAll();
    // The heal of a membership change waits for that write.
    yield* poll(scope, () => areHealed(scope.injector.begun()));
    // The checks after the load give the system its full limit.
    yield* this.#untilWritten(scope.nowNs(), scope.nowMs() + recoveryMs / 3);
    // A slow system may have served too little under the faults for a verdict.
    const hasEnough = (): boolean => leadership.writeCount >= writesMin || !this.#isServing();
    yield* poll(scope, hasEnough, scope.nowMs() + recoveryMs);
    if (!Number.isFinite(durationMs)) onEnd();
    return false;
  }

  #isServing(): boolean {
    return this.#load.leadership.hasWrittenSince(this.#scope.nowNs() - unwrittenMs * 1e6);
  }

  #untilWritten(sinceNs: number, limitMs: number): Routine {
    return poll(this.#scope, () => this.#load.leadership.hasWrittenSince(sinceNs), limitMs);
  }

  /** Leaves out an entry that has no target now. Returns false if the system is stuck. */
  *#attempt(entry: FaultSpec): Routine<boolean> {
    const scope = this.#scope;
    const { admission, injector, interpreter, options } = scope;
    const id = injector.ids.next(entry.fault, [entry]);
    const rng = this.#rng.fork(id);
    const view = yield* scope.view();
    const leader = view.leader ?? this.#load.leadership.leaderAt(scope.nowNs());
    const guessed = leader ?? rng.pick(view.nodes);
    const draw = { ...withCast(entry, { "old-leader": this.#oldLeader ?? guessed }), rng };
    const target = admission.resolve(draw, { ...view, leader: guessed });
    if (typeof target === "string" || admission.whyNeeded(entry, lostBy(target))) {
      // The next entries would probably find none either, and the list would soon be used up.
      yield* sleep(againMs);
      return true;
    }
    if (admission.whyNeeded(entry, [...this.#lost, ...lostBy(target)]))
      return (yield* this.#recover(entry)) && (yield* this.#attempt(entry));
    this.#lost.push(...lostBy(target));
    this.#oldLeader = guessed;
    const { situation } = entry;
    this.#latest = scope.begin({
      id,
      ...target,
      instance: leader === null ? withoutLeader(target.instance) : target.instance,
      timing: { kind: "probe" },
      leader,
      ...(situation && { labels: { situation } }),
    });
    interpreter.spawn(this.#hold(this.#latest, drawMs(entry.forMs, rng)));
    yield* sleep(drawMs(options.spec.gapMs ?? gapMs, rng));
    return true;
  }

  *#hold(run: FaultRun, forMs: number): Routine {
    yield* poll(this.#scope, () => run.injectedNs !== null || run.phase === "finished");
    yield* sleep(forMs);
    run.end();
  }

  /** With `unless: unavailable`, a fault on another node must wait until the earlier ones are back. */
  *#recover(next: FaultSpec): Routine<boolean> {
    const scope = this.#scope;
    yield* poll(scope, () => scope.active.size === 0);
    if (this.#latest) this.#recovery.follow(this.#latest, true);
    const stuck = yield* this.#recovery.wait(0, scope.endNs / 1e6);
    if (stuck !== null) scope.skipRest(next.fault, stuck);
    this.#lost = [];
    return stuck === null;
  }
}
