// Sends one trial: its setup, and then its actors, which are the requests or workers under test. A slot is the position of an
// actor in its pair. A party is a user with the objects that it has made. A filler uses up a place, such as a seat, before a race
// for the last one. A control sends the actors one after the other, without a fault.
import { isDeepStrictEqual } from "node:util";
import {
  type Actor,
  type Obstacle,
  obstacle,
  type PlannedPair,
  responsePrefix,
  roleOf,
  type Scenario,
  type Schedule,
  type TrialCall,
  type TrialLine,
} from "porcupine-ts/internal";
import { inParallel, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { SnapshotRead } from "../../../interfaces/exploration.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { waitsMs } from "../calls/waits.ts";
import { racedReads, sourcesOf } from "../plan/scenarios.ts";
import type { Progress } from "./progress.ts";
import type { Snapshot } from "./responses.ts";
import { type SenderOptions, type Sent, TrialCalls, type Via } from "./trial-calls.ts";
import { labelOf, type OwnCall, type Party, TrialObjects } from "./trial-objects.ts";
import { readOf } from "./trial-reads.ts";

export type Action = Schedule & { readonly isControl: boolean };

/** Carries out a schedule. `marks` are the numbers in the trial's values. `resume` lets paused background work continue. */
export type Conduct = (
  send: (slot: number) => Routine<Sent>,
  marks: readonly string[],
  resume: () => Routine,
) => Routine<Conducted>;

/** `hold` is that of the schedule, with the calls that were blocked. */
export type Conducted = Pick<
  TrialLine,
  "trace" | "miss" | "lateCall" | "lateWrite" | "failure" | "isBetweenCommits"
> &
  Pick<Schedule, "hold"> & { readonly sent: readonly Sent[] };

/** Controls the background work around one trial. */
export type Staging = {
  /** Runs before each step of the setup, and before the actors. Returns a clause if the trial cannot go on. */
  before(step?: string): Routine<string | undefined>;
  /** Lets the worker of this actor run until it has finished. */
  work(slot: number): Routine;
  /** Takes a snapshot before the paused work. It is empty if the reads do not allow that. */
  read(snapshot: Routine<Snapshot>): Routine<Snapshot>;
  end(): Routine;
};

export type Workers = {
  /** Undefined if the trials of the pair leave the background work alone. */
  stagingOf(pair: PlannedPair, scenario: Scenario): Staging | undefined;
  /** Call if the first call of a control was refused. Returns whether the work of its setup may overtake it again. */
  noteRefusal(pair: PlannedPair, scenario: Scenario): Routine<boolean>;
};

export type SentTrial = {
  readonly objects: TrialObjects;
  readonly action: Action;
  readonly line: TrialLine;
  /** How long its first call took, and why that was not acknowledged. */
  readonly first: Pick<Sent, "tookMs" | "problem"> | undefined;
  /** What the reads among its actors got. */
  readonly responses: Snapshot;
};

/** A trial that is being sent. */
type TrialInProgress = {
  readonly objects: TrialObjects;
  readonly scenario: Scenario;
  readonly staging: Staging | undefined;
  readonly setup: TrialCall[];
};

type SnapshotOf = (sent: SentTrial) => Routine<Snapshot>;

/** An actor that is ready. */
type Player = { readonly own?: OwnCall; send(via: Via): Routine<Sent> };

const ofSetup: Via = [0, 0];

/** Prepares the objects of trials, and sends their actors. */
export class TrialSender {
  /** The number of the latest trial. */
  count = 0;
  /** By operation: the shortest time that it took as the first call of a control. */
  readonly fastestMs: Map<string, number> = new Map();
  readonly calls: TrialCalls;
  readonly #options: SenderOptions;
  readonly #progress: Progress;
  readonly #reads: ReadonlyMap<string, SnapshotRead>;
  readonly #snapshotOf: SnapshotOf;

  constructor(options: SenderOptions, progress: Progress, snapshotOf: SnapshotOf) {
    this.#snapshotOf = snapshotOf;
    this.#options = options;
    this.#progress = progress;
    this.calls = new TrialCalls(options);
    this.#reads = racedReads(options);
  }

  /** Returns a clause if the objects could not be prepared. */
  *send(
    pair: PlannedPair,
    scenario: Scenario,
    action: Action,
    conduct: Conduct = plainly(action),
    staging?: Staging,
  ): Routine<SentTrial | Obstacle> {
    this.#progress.remind(`${pair.name}: still running (${this.count} trials and controls so far)`);
    const objects = new TrialObjects(++this.count, pair, this.#options);
    const trial = { objects, scenario, staging, setup: [] };
    this.calls.wasRefused = false;
    const players = yield* this.#prepare(trial);
    const sent = "cause" in players ? players : yield* this.#play(trial, players, action, conduct);
    yield* staging?.end() ?? [];
    objects.endNs = this.#options.clock.now();
    return sent;
  }

  /** Sends copies of the second actor on fresh objects until one fails. Returns how many succeeded, and the call that did not. */
  *countPlaces(
    pair: PlannedPair,
    scenario: Scenario,
    most: number,
  ): Routine<{ count: number; refused?: TrialCall | undefined }> {
    const objects = new TrialObjects(++this.count, pair, this.#options);
    const trial: TrialInProgress = { objects, scenario, staging: undefined, setup: [] };
    if ((yield* this.#setUp(trial, objects.main, scenario.setup)) !== undefined)
      return { count: 0 };
    for (let count = 0; count <= most; count++)
      if ((yield* this.#fill(trial, count)) !== undefined)
        return { count, refused: trial.setup.at(-1) };
    return { count: most };
  }

  *#prepare(trial: TrialInProgress): Routine<Player[] | Obstacle> {
    const { objects, scenario, staging } = trial;
    let problem = yield* this.#setUp(trial, objects.main, scenario.setup);
    for (let count = 0; count < (scenario.fillers ?? 0); count++)
      problem ??= yield* this.#fill(trial, count);
    const players: Player[] = [];
    for (const [slot, actor] of scenario.actors.entries()) {
      const party = actor.steps ? objects.partyOf(actor.f, actor.user) : objects.main;
      if (actor.steps) problem ??= yield* this.#setUp(trial, party, actor.steps);
      const player = problem ?? this.#playerOf(trial, slot, party, players[actor.argumentsOf]);
      if ("cause" in player) return player;
      players.push(player);
    }
    const unstaged = staging && (yield* staging.before());
    return unstaged === undefined ? players : obstacle(unstaged);
  }

  #fill(trial: TrialInProgress, count: number): Routine<Obstacle | undefined> {
    const { f, user, steps = [] } = trial.scenario.actors[1] as Actor;
    const party = trial.objects.partyOf(f, user && user + 1 + count, true);
    return this.#setUp(trial, party, [...steps, f]);
  }

  /** Returns why a step failed. */
  *#setUp(
    trial: TrialInProgress,
    party: Party,
    steps: readonly string[],
  ): Routine<Obstacle | undefined> {
    const { objects, staging, setup } = trial;
    const refusal = yield* this.#logIn(trial, party);
    if (refusal !== undefined) return refusal;
    for (const f of steps) {
      yield* staging?.before(f) ?? [];
      const own = objects.add(f, party);
      const { call, problem } = yield* this.calls.write(own, objects.pair, ofSetup);
      setup.push(call);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** `first` is the actor whose request it repeats. */
  #playerOf(trial: TrialInProgress, slot: number, party: Party, first?: Player): Player | Obstacle {
    const { objects, staging } = trial;
    const { pair } = objects;
    const { calls } = this;
    const f = pair.operations[slot] as string;
    switch (roleOf(pair, slot)) {
      case "work":
        return { send: (via) => calls.work(f, (staging as Staging).work(slot), via) };
      case "read": {
        const viewpoint = { trial: objects, party, sources: objects.sourcesOf(party) };
        const read = readOf(this.#reads.get(f) as SnapshotRead, viewpoint, this.#options);
        return read ? { send: (via) => calls.read(f, read, via) } : obstacle(`${f} lacks a value`);
      }
      case "sign-up":
        return { send: (via) => this.#signUp(f, objects, via) };
      default: {
        // The two copies of a retry are one call.
        const own =
          (pair.kind === "retry" && first?.own) || objects.add(f, party, first?.own?.invocation);
        return { own, send: (via) => calls.write(own, pair, via) };
      }
    }
  }

  *#signUp(f: string, objects: TrialObjects, via: Via): Routine<Sent> {
    const { user } = objects.usersOf(1);
    const own: Omit<OwnCall, "party"> = {
      label: f,
      invocation: { f, custom: "write", user, onlySignsUp: true },
    };
    const sent = yield* this.calls.write(own, objects.pair, via);
    if (own.result)
      this.#options.values.addUser(String(own.result), { trial: objects.id, name: "user#2" });
    return sent;
  }

  *#play(
    trial: TrialInProgress,
    players: Player[],
    action: Action,
    conduct: Conduct,
  ): Routine<SentTrial> {
    const { objects, scenario, setup, staging } = trial;
    const { id, pair } = objects;
    const { isControl, ...schedule } = action;
    const isOnOne = action.isOnOneReplica || usesOneReplica(pair);
    const { sent, hold, ...seen } = yield* conduct(
      (slot) => (players[slot] as Player).send([slot, isOnOne ? 0 : slot]),
      this.#options.values.marksOf(id),
      function* () {
        yield* staging?.end() ?? [];
      },
    );
    const [first] = sent;
    if (isControl && first?.call.outcome === "ok") {
      const { f = "" } = scenario.actors[first.call.slot] ?? {};
      this.fastestMs.set(f, Math.min(first.tookMs, this.fastestMs.get(f) ?? Infinity));
    }
    const isMirrored = pair.kind === "race" && pair.operations[0] === pair.operations[1];
    const calls = sent.map(({ call }) => {
      const result = isMirrored ? players[call.slot]?.own?.result : undefined;
      return result === undefined
        ? call
        : { ...call, results: objects.partsOf(result, !action.isOnOneReplica) };
    });
    const [one, other] = players.map(({ own }) => own);
    const isSame = isMirrored && one && one.party === other?.party && pair.scenario !== "last";
    const isRepeat = isSame && isDeepStrictEqual(one.invocation.value, other.invocation.value);
    const line = {
      ...{ id, pair: pair.name, isControl, scenario, setup, calls, ids: objects.ids() },
      ...(isRepeat && { isRepeat }),
      schedule: { ...schedule, ...(hold && { hold }) },
      ...(schedule.fault !== undefined && { fault: schedule.fault }),
      ...seen,
    };
    const responses = sent.flatMap(({ call, response }) => {
      const prefix = labelOf(responsePrefix, isMirrored ? call.slot : 0);
      return response ? [[`${prefix} to ${response.responseTo}`, response]] : [];
    });
    const played = { objects, action, line, first, responses: Object.fromEntries(responses) };
    if (!action.isReadAtOnce) return played;
    // The reads must precede the shared numbers, which wait for all work, and the paused work.
    const read = () => staging?.read(this.#snapshotOf(played)) ?? this.#snapshotOf(played);
    const readsAtOnce = yield* read();
    const later = action.isReadLater && { readsLater: yield* readRepeatedly(read, this.#options) };
    return { ...played, line: { ...line, readsAtOnce, ...later } };
  }

  /** The calls of a sign-up must not count as those of the first operation. */
  *#logIn({ objects, scenario }: TrialInProgress, party: Party): Routine<Obstacle | undefined> {
    const { explorable, values } = this.#options;
    if (!explorable.hasSessions || (party !== objects.main && party.number === 0)) return undefined;
    const named = this.#hasNamedUsers([...scenario.setup, ...objects.pair.operations]);
    const isGuest = party !== objects.main && party.user === objects.main.user;
    const users = { ...(!isGuest && { user: party.user }), ...(named && party.namedUsers) };
    for (const [name, user] of Object.entries(users)) {
      if (!explorable.hasFreshUsers && user >= explorable.accountCount)
        return obstacle("the file has too few accounts");
      const { type, value, error, ids } = yield* this.calls.logIn(objects.pair.operations[0], user);
      if (type !== "ok") return obstacle("the login failed", error);
      const owner = { trial: objects.id, name: labelOf(name, party.number) };
      if (explorable.hasFreshUsers) values.addUser(String(value), owner, ids);
    }
    return undefined;
  }

  /** Whether the journey of one of these operations, or a read of their objects, names a user. */
  #hasNamedUsers(operations: readonly string[]): boolean {
    const { customOperations, explorable } = this.#options;
    const steps = operations.flatMap((f) => customOperations.get(f)?.journey?.steps ?? f);
    return (
      steps.some((f) => customOperations.get(f)?.as) ||
      explorable.reads.some((read) => read.as && sourcesOf(read).every((f) => steps.includes(f)))
    );
  }
}

/** The different snapshots while background work may run. */
function* readRepeatedly(
  read: () => Routine<Snapshot>,
  { clock }: SenderOptions,
): Routine<Snapshot[]> {
  const seen = new Map<string, Snapshot>();
  for (const wait = new Deadline(clock, waitsMs.work); !wait.isDue();) {
    const snapshot = yield* read();
    seen.set(JSON.stringify(snapshot), snapshot);
    yield* sleep(waitsMs.reread);
  }
  return [...seen.values()];
}

/** These scenarios look for state in the memory of a process, such as a cache. */
export function usesOneReplica({ scenario }: PlannedPair): boolean {
  return scenario === "apart" || scenario === "read";
}

/** A control shows that the application works. But a request that has waited for the work of its setup may rightly be too late. */
export function mustSucceed({ isControl, isAfterWork, order }: Action): boolean {
  return isControl && !(isAfterWork && order.length === 1);
}

export function plainly({ order, offsetMs }: Schedule): Conduct {
  return function* (send) {
    const calls = [...order].map(function* (slot, at) {
      if (at > 0 && offsetMs) yield* sleep(offsetMs);
      return yield* send(Number(slot));
    });
    if (offsetMs !== undefined) return { sent: yield* inParallel(calls) };
    const sent: Sent[] = [];
    for (const call of calls) sent.push(yield* call);
    return { sent };
  };
}
