// The timed part of a run. A `Team` is a group of clients with its current node (`home`), and an episode is a part of the run
// with its own faults and its own kind of load.
import type { NodeName, Timer } from "../../../cluster/interfaces/node-env.ts";
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { type EpisodeLoad, lastingLoads } from "../../../nemesis/plan/nemesis-spec.ts";
import type { FaultLine } from "../../../nemesis/verdict/fault-records.ts";
import {
  type ClientGroup,
  contentionOf,
  followsRole,
  type GroupLoad,
  groupLoad,
  groupsOf,
  type LoadPhase,
  operationsOf,
  poissonRateMin,
} from "../groups-and-phases.ts";
import type { OperationSpec } from "../operation-spec.ts";
import { loadLimitMs, type Workload } from "../workload.ts";
import { type Episode, inEpisode } from "./episode-load.ts";
import { GroupRunner, type GroupRunnerOptions } from "./group-runner.ts";
import { HeldLocks } from "./held-locks.ts";
import { PatientClients } from "./patient-clients.ts";
import { withPauses } from "./pauses.ts";
import { type Members, Readers } from "./readers.ts";
import type { Team, Worker } from "./workers.ts";

export type LoadOptions = Pick<
  GroupRunnerOptions,
  "workers" | "generator" | "clock" | "rng" | "nodes"
> & {
  readonly members?: Members;
  readonly workload: Parameters<typeof groupsOf>[0] &
    Pick<Workload, "durationMs" | "endsWithSchedule" | "phases" | "arrivals" | "collisions"> &
    Pick<Workload, "timeoutMs" | "patientClients" | "heldLocks" | "readers" | "pauses">;
};

/** Runs all groups of clients until the load ends. */
export class Load {
  readonly #options: LoadOptions;
  readonly #groups: readonly ClientGroup[];
  readonly #runners: ReadonlyMap<Team, GroupRunner>;
  readonly #operations = new Map<Team, readonly OperationSpec[]>();
  readonly #followerRng: Rng;
  readonly #patients: PatientClients;
  readonly #locks: HeldLocks;
  readonly #activeFaults = new Set<string>();
  /** The regular threads of all groups. */
  readonly threads: readonly Worker[];
  readonly readers: Readers;
  droppedArrivals = 0;
  hasBackedOff = false;
  #backsOff = false;
  #ratePerSecond: number | undefined;
  #current: { readonly phase: LoadPhase | undefined; readonly startNs: number } | null = null;
  #episode: Episode | undefined;
  #leader: NodeName | undefined;
  #onEnd: (() => void) | null = null;
  #deadline: Timer | null = null;
  #isStopped = false;
  #isExtended = false;
  #isWarmingUp = false;

  constructor(options: LoadOptions) {
    const { workload, rng } = options;
    this.#options = options;
    this.#groups = groupsOf(workload);
    this.#followerRng = rng.fork("followers");
    this.#patients = new PatientClients(options);
    this.#locks = new HeldLocks(options);
    this.readers = new Readers(options);
    const perform = withPauses(this.#patients.perform, options, () => this.#isWarmingUp);
    const workers = { ...options.workers, perform };
    const onDropped = (): void => {
      this.droppedArrivals += 1;
    };
    this.#runners = new Map(
      this.#groups.map((group) => {
        const team = { group, home: followsRole(group) ? undefined : group.node };
        const isNamed = group.name !== "";
        const all = isNamed
          ? operationsOf([group], this.#groups, workload.phases)
          : group.operations;
        this.#operations.set(team, all);
        const own = { team, workers, rng: isNamed ? rng.fork(`group/${group.name}`) : rng };
        return [team, new GroupRunner({ ...options, ...own, onDropped, onIdle: this.#endIfIdle })];
      }),
    );
    this.threads = [...this.#runners.values()].flatMap(({ threads }) => threads);
  }

  start(onEnd: () => void): void {
    const { workload, clock } = this.#options;
    this.#onEnd = onEnd;
    if (this.#isWarmingUp) this.#isStopped = false;
    this.#isWarmingUp = false;
    if (workload.phases !== undefined) return;
    this.#patients.count = workload.patientClients ?? 0;
    this.#locks.start();
    if (workload.readers) this.readers.start(this.#ratePerSecond ?? workload.ratePerSecond);
    this.enter(undefined);
    // A group that is still waiting for its node cannot end the load, and nor can a patient client.
    const isWaiting = [...this.#runners.keys()].some(isHomeless);
    const limitMs = loadLimitMs(workload);
    if ((isWaiting || workload.patientClients) && Number.isFinite(limitMs))
      this.#deadline = clock.setTimer(limitMs, () => this.stop());
  }

  warmUp(onEnd: () => void): void {
    this.#isWarmingUp = true;
    this.#isStopped = false;
    this.#onEnd = onEnd;
    this.enter(undefined);
  }

  setRate(perSecond: number | undefined): void {
    this.#ratePerSecond = perSecond;
  }

  backOff(isOn: boolean): void {
    this.#backsOff = isOn;
    this.hasBackedOff ||= isOn;
  }

  extend(onEnd: () => void): void {
    this.#onEnd = onEnd;
    this.#isStopped = false;
    this.#isExtended = true;
    this.enter(undefined);
  }

  enter(phase: LoadPhase | undefined): void {
    const { generator, clock } = this.#options;
    if (this.#isStopped) return;
    // A client that is idle from now on would never release its lock.
    if (this.#current !== null) generator.replaceBlocked();
    this.#current = { phase, startNs: clock.now() };
    for (const team of this.#runners.keys()) this.#run(team, this.#current.startNs);
  }

  /** A fault counts as active until its heal is verified, so that a restart is part of it. */
  followFault({ f, value }: FaultLine): void {
    this.readers.hasSeenFault ||= f === "inject";
    if (f === "inject") this.#activeFaults.add(value.id);
    else if (f !== "judge" || !this.#activeFaults.delete(value.id)) return;
    for (const clients of [this.#patients, this.#locks])
      clients.setFault(this.#activeFaults.size > 0);
  }

  enterEpisode(load: EpisodeLoad | undefined, leader: NodeName | null): void {
    this.#options.generator.renewKeys?.();
    this.#setEpisode(load && { load, leader, clients: this.threads.length });
  }

  leaveEpisode(): void {
    if (!lastingLoads.some((load) => load === this.#episode?.load)) this.#setEpisode(undefined);
  }

  #setEpisode(episode: Episode | undefined): void {
    const { workload, clock } = this.#options;
    if (episode?.load === this.#episode?.load) return;
    this.#episode = episode;
    // The other half keeps the system under load.
    const half = episode?.load === "patient" ? Math.floor(episode.clients / 2) : 0;
    this.#patients.count = Math.max(half, workload.patientClients ?? 0);
    for (const team of this.#runners.keys()) this.#run(team, clock.now());
  }

  setLeader(leader: NodeName): void {
    const { nodes } = this.#options;
    // Clients cannot move to the leader of a role that they do not connect to.
    if (!nodes.includes(leader) || leader === this.#leader) return;
    const oldLeader = this.#leader;
    this.#leader = leader;
    const followers = nodes.filter((node) => node !== leader);
    for (const team of this.#runners.keys()) {
      const wasHomeless = isHomeless(team);
      if (team.group.node === "leader") team.home = leader;
      else if (team.group.node === "old-leader") team.home = oldLeader;
      else if (team.group.node === "new-leader") team.home = oldLeader && leader;
      else if (team.group.node === "follower" && (wasHomeless || team.home === leader)) {
        team.home = this.#followerRng.pick(followers);
      }
      if (wasHomeless) this.#run(team, this.#options.clock.now());
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.leaveEpisode();
    this.#deadline?.cancel();
    for (const runner of this.#runners.values()) runner.run(null);
    this.#patients.stop();
    this.readers.stop();
    this.#endIfIdle();
  }

  /** After the load: one of the operations that the thread's group ran. */
  drawAny(worker: Worker): Invocation {
    return this.#options.generator.next(worker, this.#operations.get(worker.team));
  }

  /** Runs the group for the rest of the current phase. */
  #run(team: Team, startNs: number): void {
    if (this.#current === null || this.#isStopped || isHomeless(team)) return;
    const { phase } = this.#current;
    const planned =
      this.#isWarmingUp || (this.#isExtended && this.#options.workload.phases)
        ? this.#warmUpLoad(team)
        : groupLoad(team.group, this.#groups, phase);
    const rate = this.#ratePerSecond;
    const even = Number(rate) < poissonRateMin && { arrivals: "even" as const };
    const load =
      planned && rate ? { ...planned, rate: { from: rate, to: rate }, ...even } : planned;
    const passedMs = (startNs - this.#current.startNs) / 1e6;
    const leftMs = (phase?.durationMs ?? loadLimitMs(this.#options.workload)) - passedMs;
    // A closed loop continues until the next phase replaces it, even if that phase starts late.
    const isOpenEnded =
      this.#isExtended || this.#isWarmingUp || (phase !== undefined && load?.rate === undefined);
    const timing = { startNs, durationMs: isOpenEnded ? Infinity : leftMs };
    const backsOff = (): boolean => this.#isExtended || this.#backsOff;
    const contention = contentionOf(this.#options.workload, team.group, phase);
    const own = load && { ...load, ...contention, ...timing, backsOff };
    this.#runners.get(team)?.run(own && inEpisode(own, this.#episode, this.#options.nodes));
  }

  /** All of the group's operations, at the mean rate of its first phase. */
  #warmUpLoad(team: Team): GroupLoad | null {
    const phases = this.#options.workload.phases ?? [undefined];
    const [first] = phases.flatMap((phase) => groupLoad(team.group, this.#groups, phase) ?? []);
    if (first === undefined) return null;
    const mean = first.rate && (first.rate.from + first.rate.to) / 2;
    const operations = this.#operations.get(team) ?? [];
    return mean === undefined ? { operations } : { operations, rate: { from: mean, to: mean } };
  }

  readonly #endIfIdle = (): void => {
    const isOpen = this.#options.workload.phases !== undefined || this.#deadline !== null;
    if (isOpen && !this.#isStopped) return;
    if (![...this.#runners.values()].every(({ isIdle }) => isIdle)) return;
    if (!this.#isWarmingUp) this.#locks.stop();
    const onEnd = this.#onEnd;
    this.#onEnd = null;
    this.readers.stop(onEnd ?? undefined);
  };
}

/** Whether the group follows a role, which no node has yet. */
function isHomeless({ group, home }: Team): boolean {
  return group.node !== undefined && home === undefined;
}
