import type { NodeStart } from "../../cluster/interfaces/exits.ts";
import { recoveryDefaultMs } from "../../cluster/interfaces/timeouts.ts";
import {
  faultableNodes,
  isPlainMajority,
  nodesBehind,
  oneGroup,
} from "../../cluster/interfaces/topology.ts";
import { createAdmin } from "../admin/admin.ts";
import { membershipByCommands } from "../admin/member-commands.ts";
import { Operator } from "../admin/operator.ts";
import { type Effect, marked } from "../effect.ts";
import type { Observation } from "../fault.ts";
import { FaultIds } from "../plan/fault-ids.ts";
import type { SimulatorTiming } from "../plan/nemesis-spec.ts";
import { CallGraph } from "../probes/call-graph.ts";
import { EffectProof, type ProofOptions } from "../probes/effect-proof.ts";
import { provenByState } from "../probes/state-probe.ts";
import { withPatience } from "../probes/status-probe.ts";
import type { Known } from "../probes/view-cluster.ts";
import { isHidden } from "../probes/visible-part.ts";
import { hitsLeader } from "../verdict/excusing-faults.ts";
import {
  type FaultLine,
  type FaultValues,
  idOf,
  type NemesisLine,
  storedLine,
  tooLate,
} from "../verdict/fault-records.ts";
import { hasQuorums, withShards } from "../verdict/quorums.ts";
import { ActiveFaults } from "./active-faults.ts";
import type { Target } from "./admission.ts";
import type { Recorded, Requests, Started } from "./exact-replay.ts";
import { FaultRun } from "./fault-run.ts";
import type { FaultRunOptions, Timing } from "./fault-run-options.ts";
import type { NemesisOptions } from "./nemesis-options.ts";
import { PodDelays } from "./pod-delays.ts";
import { progressText } from "./progress-text.ts";
import { createSharedControl, type SharedControl } from "./shared-control.ts";

// An instance is one injection of a fault. The system owes service while the faults leave it its quorums, unless one of them
// excuses an outage. This file writes each change of that to the history as a `quorum` line, for the verdict.

/** A clean baseline probe that ran before its fault was due. */
export type Baseline = {
  readonly before: Observation;
  readonly startedNs: number;
  /** In the simulator, the fault continues with the probe's requests, so that a replay can treat the probe as its own. */
  readonly requests: (Requests & Recorded) | undefined;
};

export type Injection = Target &
  Pick<FaultRunOptions, "id" | "timing" | "leader" | "cause"> &
  Pick<SimulatorTiming, "unreserved" | "direct"> & {
    readonly draws?: string | undefined;
    /** What the history says about its place in the schedule. */
    readonly labels?: Pick<FaultValues["inject"], "situation" | "partOf">;
    readonly baseline?: Baseline | undefined;
    /** The length that the schedule asks for, if it is fixed. */
    readonly plannedMs?: number | undefined;
  };

/** The faults that were much shorter than planned, by id. They are not in the history, so that a seed keeps its history. */
export type Shortened = Record<string, { readonly plannedMs: number; readonly heldMs: number }>;

/** Every probe and injection takes a moment. A fault counts as shortened if it loses more than both of these. */
const toleratedLoss = { ms: 250, share: 0.2 };

/** Two rounds of status requests, and less than a fault waits for a target. */
const firstReportsNs = 7e8;

/** Runs the fault instances of all schedules of a run, and records them. */
export class Injector {
  readonly active: ActiveFaults = new ActiveFaults();
  readonly ids: FaultIds = new FaultIds();
  readonly known: Known;
  readonly calls: CallGraph | undefined;
  readonly faults: NemesisOptions["faults"];
  readonly operator: Operator | undefined;
  /** With times in nanoseconds since `startedNs`. */
  readonly lines: (NemesisLine & { readonly time: number })[] = [];
  readonly started: Map<string, Started> = new Map();
  /** With times in nanoseconds of the clock. */
  readonly starts: NodeStart[] = [];
  readonly shortened: Shortened = {};
  readonly startedNs: number;
  healedNs = 0;
  isGivenUp = false;
  /** See `Nemesis.giveUpOn`. */
  lost: readonly string[] = [];
  readonly #options: NemesisOptions;
  readonly #sharedControl: SharedControl;
  /** The instances under which no service is owed, whatever the quorums. */
  readonly #excusing = new Set<FaultRun>();
  /** The nodes that Kubernetes delays, and whether each was a leader that no other node can replace. */
  #delayed = new Map<string, boolean>();
  #hasMajority = true;

  constructor(options: NemesisOptions) {
    const { control, roster, topology, clock } = options;
    this.#options = options;
    this.calls =
      topology?.application &&
      control.calls &&
      new CallGraph(control.calls, topology, clock, (value) => this.emit({ f: "calls", value }));
    this.known = {
      nodes: faultableNodes(control.nodes, options.topology),
      topology: options.topology ?? oneGroup(control.nodes),
      electorates: options.electorates,
      isStarting: () => !options.simulated && options.clock.now() - this.startedNs < firstReportsNs,
      roster,
      calls: this.calls,
      faultLimits: "within",
      hasRealDisks: control.probeDisk !== undefined,
      effects: () => this.active.effects(),
    };
    this.startedNs = options.clock.now();
    this.#sharedControl = createSharedControl(control, (node, id) => {
      // Another attempt after an exit belongs to the same start.
      if (id !== "exits") this.starts.push({ node, atNs: clock.now() });
    });
    this.faults = options.faults;
    if (roster === undefined || control.members === undefined) return;
    const { sequence, spec } = options;
    const means = {
      ...options,
      roster,
      members: control.members,
      effects: this.begun,
      // One holder for all changes, because a spare stays stopped between them.
      control: this.#sharedControl.forInstance("members"),
      hasWrittenSince: (sinceNs: number) => sequence?.leadership.hasWrittenSince(sinceNs) ?? true,
      isGivenUp: () => this.isGivenUp,
      recoveryMs: sequence?.recoveryMs ?? recoveryDefaultMs,
      acceptsRefusals: spec.episodes !== undefined,
    };
    this.operator = new Operator(means);
    const fault = membershipByCommands(means, this.operator);
    this.faults = new Map(options.faults).set(fault.name, fault);
    roster.onChange(() => this.#noteQuorum());
  }

  /** The effects of all injected, unhealed faults, plus the permanent effects. */
  readonly begun = (): Effect[] => this.active.effects({ isInjected: true });

  needsQuiet(): boolean {
    return this.active.hasUnprovenLoss();
  }

  /** A start that fails shows in the checks of the node's service. */
  startAgain(node: string): void {
    if (this.#options.roster?.outside.has(node)) return;
    this.#sharedControl.forInstance("exits").start(node, () => undefined);
  }

  /** Counts the nodes that Kubernetes stops or holds back as down, also between faults. */
  notePods(): void {
    const { control } = this.#options;
    if (control.pods === undefined) return;
    const restarting = this.active.restarting().map(({ instance }) => instance.effect);
    const effects = [...this.begun(), ...restarting];
    // A fault that has stopped the node decides for itself whether a failover is owed.
    const stopped = [...marked(effects, "down"), ...marked(effects, "paused")];
    const leads = (node: string) =>
      this.#excusesService({ targets: [node], effect: { down: [node] } });
    const nodes = control.nodes.filter(
      (node) => control.pods?.describe(node)?.isDelayed && !stopped.includes(node),
    );
    this.#delayed = new Map(nodes.map((node) => [node, this.#delayed.get(node) ?? leads(node)]));
    this.#noteQuorum();
  }

  /** Whether the delays leave clients without their leader, or without any node to talk to. */
  #isServiceDelayed(effects: readonly Effect[]): boolean {
    if (this.#delayed.size === 0) return false;
    const { topology, nodes } = this.known;
    const missing = [...marked(effects, "down"), ...marked(effects, "paused")];
    const entry = nodesBehind(topology.entry ?? nodes, topology);
    return (
      [...this.#delayed.values()].includes(true) || entry.every((node) => missing.includes(node))
    );
  }

  /** Creates an instance, which the caller starts. */
  add(injection: Injection, untilNs: number, onFinished: () => void): FaultRun {
    const { draws: replayed, baseline, plannedMs, labels, ...given } = injection;
    const {
      clock,
      simulated,
      restartMs,
      control: { pods },
    } = this.#options;
    const unreserved = given.unreserved ?? baseline !== undefined;
    const world = given.direct === true ? simulated : undefined;
    const own = world?.direct ?? baseline?.requests ?? simulated?.open(replayed);
    const fault = world === undefined ? given.fault : provenByState(given.fault, world.state);
    const delays = pods && new PodDelays(clock, pods.delayMaxMs);
    const run: FaultRun = new FaultRun({
      // A leading spread would give each object its own hidden class.
      untilNs,
      ...given,
      ...this.#proofOptions(given.id, { ...given, fault: delays?.measuring(fault) ?? fault }, own),
      direct: world !== undefined,
      before: baseline?.before,
      unreserved,
      restartMs,
      restarting: () => this.active.restarting().map(({ instance }) => instance),
      failing: () => this.active.failing(),
      whyOutside: () => this.known.roster?.whyOutside(given.instance),
      // A node that crashes at every start never joins.
      isGivenUp: () =>
        this.isGivenUp || this.lost.some((node) => given.instance.effect.joined?.includes(node)),
      limitNowNs: () => clock.now() - (delays?.waitedNs ?? 0),
      emit: (line) => {
        if (line.f === "judge" && line.value.excluded) this.active.dropLasting(run);
        if (line.f === "inject" && this.#excusesService(given.instance)) this.#excusing.add(run);
        if (line.f !== "inject") this.emit(withSituation(line, labels));
        else this.emit(this.#withLeadsAndGroups({ ...line.value, ...labels }, given));
      },
      onPhase: () => {
        if (run.phase !== "finished") return this.#onEffect(run);
        this.#noteLength(run, plannedMs);
        this.#onFinished(run);
        onFinished();
      },
    });
    if (simulated !== undefined && own !== undefined) {
      this.started.set(run.id, {
        seed: simulated.seed,
        start: recordedStart(given.timing),
        startedNs: (baseline?.startedNs ?? clock.now()) - this.startedNs,
        ...(own.isQueued && { queued: true }),
        ...(unreserved && { unreserved }),
        ...(given.direct && { direct: true }),
        draws: own.draws,
      });
    }
    this.active.add(run);
    return run;
  }

  /** Probes an instance without reserving its targets. The result is null if they are hidden, or not free of its effect. */
  probeAhead(target: Target, done: (baseline: Baseline | null) => void): void {
    const startedNs = this.#options.clock.now();
    const requests = this.#options.simulated?.open(undefined);
    const options = this.#proofOptions("", target, requests);
    const proof = new EffectProof(options);
    if (isHidden(target.instance, options.others())) done(null);
    else {
      proof.probeBefore((isClean) =>
        done(isClean ? { before: proof.looks.before ?? {}, startedNs, requests } : null),
      );
    }
  }

  #withLeadsAndGroups(value: FaultValues["inject"], target: Target): FaultLine {
    // Shards move, so the verdict needs the groups of this moment.
    const topology = this.#topology();
    const groups = !isPlainMajority(topology) && { groups: topology.groups };
    return { f: "inject", value: { ...value, ...this.#leadsOf(target), ...groups } };
  }

  emit(named: FaultLine): void {
    const time = this.#options.clock.now() - this.startedNs;
    const line = { process: "nemesis", type: "info", ...named, time } as const;
    this.lines.push(line);
    this.#options.record(storedLine(line));
    const { onProgress } = this.#options;
    const text = onProgress === null ? null : progressText(line, this.lines);
    if (text !== null) onProgress?.(text);
  }

  #topology(): Known["topology"] {
    const { roster, topology, electorates } = this.known;
    return withShards(roster?.topology() ?? topology, electorates?.());
  }

  /** Without failover, no service is owed while the leader is hit. The `quorum` line says so, and `recovery` counts from the heal. */
  #excusesService({ targets, effect }: Pick<Target["instance"], "targets" | "effect">): boolean {
    const { sequence, clock, hasFailover = true } = this.#options;
    if (hasFailover) return false;
    const leaders = sequence?.leadership.leadersAt(clock.now()) ?? [null];
    const effects = [...this.begun(), effect];
    return hitsLeader({ ...this.#topology(), targets, effects, leaders });
  }

  #leadsOf({ instance }: Target): Pick<FaultValues["inject"], "leads"> {
    const all = this.known.electorates?.() ?? [];
    const leads = all
      .filter(({ leader }) => instance.targets.includes(leader ?? ""))
      .map(({ shard, group }) => ({ ...(shard && { shard }), ...(group && { group }) }));
    return all.length === 0 ? {} : { leads };
  }

  #proofOptions(id: string, { fault, instance }: Target, own: Requests | undefined): ProofOptions {
    const { clock, roster, operationMs } = this.#options;
    const requests = own ?? this.#options;
    const status = operationMs ? withPatience(requests.status, operationMs) : requests.status;
    const admin = createAdmin(this.known, { status, clock }, requests);
    return {
      fault: this.calls?.needingTraffic(fault) ?? fault,
      instance,
      context: {
        control: this.#sharedControl.forInstance(id),
        clock,
        status,
        admin,
        restartMs: this.#options.restartMs,
        roundMs: this.#options.sequence?.suite?.roundMs,
      },
      others: () => this.active.othersThan(id),
      // Further damage gives a node another chance to start, and the evidence should show whether it did.
      gone: () => {
        const gone = instance.effect.damaged ? new Set<string>() : this.active.goneBut(id);
        // A node that may have been removed need not come back.
        const doubted = (roster?.isInDoubt && instance.effect.down && this.operator?.doubted) || [];
        const others = [...this.lost, ...(roster?.outsideOf(instance) ?? []), ...doubted];
        return others.length > 0 ? new Set([...gone, ...others]) : gone;
      },
    };
  }

  /** Called when the effect of an instance begins or has been healed. */
  #onEffect(run: FaultRun): void {
    if (run.phase === "active") this.active.keepLasting(run);
    const started = run.isHealedByStep && this.started.get(run.id);
    if (started) this.started.set(run.id, { ...started, heal: "step" });
    this.#noteQuorum();
  }

  #noteQuorum(): void {
    const restarting = this.#options.restartMs === undefined ? [] : this.active.restarting();
    const effects = [...this.begun(), ...restarting.map(({ instance }) => instance.effect)];
    const { operationMs } = this.#options;
    if (operationMs !== undefined) effects.push(...this.active.tooSlow(operationMs));
    for (const run of this.#excusing)
      if (run.phase !== "active" && !restarting.includes(run)) this.#excusing.delete(run);
    if (this.#delayed.size > 0) effects.push({ down: [...this.#delayed.keys()] });
    const isExcused =
      this.#excusing.size > 0 || this.#isServiceDelayed(effects) || this.known.roster?.isChanging;
    const majority = !isExcused && hasQuorums(this.#topology(), effects);
    if (majority !== this.#hasMajority) this.emit({ f: "quorum", value: { majority } });
    this.#hasMajority = majority;
  }

  #noteLength({ id, instance }: FaultRun, plannedMs = Infinity): void {
    // The time that `join` and `leave` take is part of the fault.
    if (instance.effect.joined !== undefined) return;
    const [injected, heal] = ["injected", "heal"].map((name) =>
      this.lines.findLast((line) => line.f === name && idOf(line) === id),
    );
    if (!injected || !heal || "error" in injected.value || !Number.isFinite(plannedMs)) return;
    const heldMs = Math.round((heal.time - injected.time) / 1e6);
    if (plannedMs - heldMs > Math.max(toleratedLoss.ms, plannedMs * toleratedLoss.share))
      this.shortened[id] = { plannedMs: Math.round(plannedMs), heldMs };
  }

  #onFinished(run: FaultRun): void {
    this.active.remove(run);
    this.healedNs = Math.max(this.healedNs, run.healedNs ?? 0);
    if (this.#options.restartMs !== undefined) this.#onEffect(run);
  }
}

/** A step that another fault prevents still belongs to its episode. */
function withSituation(
  line: FaultLine,
  { situation, partOf }: Injection["labels"] = {},
): FaultLine {
  if (line.f !== "skip" || line.value.reason === tooLate || !situation || !partOf) return line;
  return { ...line, value: { ...line.value, situation } };
}

function recordedStart(timing: Timing): SimulatorTiming["start"] {
  if (timing.kind === "time" && timing.replaysProbe) return "probe";
  return timing.kind === "now" ? "time" : timing.kind;
}
