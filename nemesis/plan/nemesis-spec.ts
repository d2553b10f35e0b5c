import type { Trigger } from "../../cluster/interfaces/run-events.ts";
import type { FaultLimits, Instance, Observation } from "../fault.ts";

/** A closed range from which a duration or number is chosen at random. The field's name gives the unit. */
export type Range = { readonly from: number; readonly to: number };

/** A fault with its own parameters, as given. Durations are in milliseconds, and ranges are `Range`s. */
export type FaultCall = {
  readonly fault: string;
  readonly parameters: Observation;
  /** The system owes no service while this fault is active. */
  readonly outage?: "allowed";
};

/** One entry of `nemesis.faults`. Its instances run in sequence until the quiet period at the end. */
export type FaultSpec = FaultCall & {
  /** When the first instance is due, or from when it waits for its event. Without `everyMs`, it is the only instance. */
  readonly atMs?: number;
  /** The time between the starts of two instances, in milliseconds. If absent, the fault runs once. */
  readonly everyMs?: Range;
  /** The event that starts an instance. `everyMs` is then the minimum time between two starts. */
  readonly when?: Trigger;
  /** The delay after that event, in milliseconds. */
  readonly afterMs?: Range;
  /** How long an instance lasts, milliseconds. */
  readonly forMs: Range;
  /** In a sequential schedule: the fault is healed after a failover or a write, and `forMs` is the limit. Or the load ends during it. */
  readonly until?: "failover" | "write" | "end";
  /** In a sequential schedule: when the entry is left out. */
  readonly unless?: "covered" | "unavailable";
  /** In a sequential schedule: the name under which the entry is a claim. */
  readonly situation?: string;
  /** In a sequential schedule: neighbours with the same label run in a random order. */
  readonly shuffle?: string;
  /** In a sequential schedule: the entry runs only if there is time, and on one leader or edge. */
  readonly optional?: true;
  /** In a sequential schedule: what happens after `forMs` or the failover, while the fault is still active. */
  readonly steps?: readonly Step[];
  /** In an episode: how the load differs from the workload's own. */
  readonly load?: EpisodeLoad;
};

/** Any episode can have one of these, and it lasts until the next episode. */
export const lastingLoads = ["reads", "contended", "light"] as const;
export const episodeLoads: readonly [...typeof lastingLoads, "split", "patient", "read-only"] = [
  ...lastingLoads,
  "split",
  "patient",
  "read-only",
];
export type EpisodeLoad = (typeof episodeLoads)[number];

/** One step of a resolved, replayable schedule, as in a run's `schedule.yaml`. */
export type ScriptStep = Injection | Heal;

export type Injection = {
  readonly atMs: number;
  readonly action: "inject";
  /** Unique among the injections of the script. */
  readonly id: string;
  readonly fault: string;
  /** The effect may be omitted if the fault can derive it (`Fault.effectOf`). */
  readonly instance: Pick<Instance, "targets"> & Partial<Instance>;
  readonly simulator?: SimulatorTiming;
};

/** What a simulated run records of a fault. Only the simulator reads it, and only with the same seed. */
export type SimulatorTiming = {
  readonly seed: number;
  /** What triggered the injection: the end of the first probes, a fixed time, or a step of a script. */
  readonly start: "probe" | "time" | "step";
  /** How long before the injection the probes began. */
  readonly aheadNs: number;
  /** Whether the probes began after the requests of another fault in the same nanosecond. */
  readonly queued?: boolean;
  /** Whether the probes ran while the fault waited for an event, so that its targets were not reserved. */
  readonly unreserved?: boolean | undefined;
  /** Whether it had no baseline probe, and took its evidence from the state of the simulator. */
  readonly direct?: boolean | undefined;
  /** Present if a step of a script healed the fault, without waiting for a probe. */
  readonly heal?: "step";
  /** Which random numbers its requests used, as ranges of positions in the stream. */
  readonly draws: string;
};

type Heal = Pick<Injection, "atMs" | "id"> & { readonly action: "heal" };

/** One step of a step-by-step script. It waits, and then injects or heals. */
export type Step = {
  /** Waits for an event. A leader is new if it differs from the one at the start of the script, or at its previous wait. */
  readonly until?: "new leader" | Trigger;
  /** The event may not come, and the faults from this step on may therefore not happen. */
  readonly optional?: true;
  /** The delay after the previous step finished, in milliseconds. */
  readonly afterMs: Range;
  readonly act?: Act;
  /** In an episode: the load from this step on. */
  readonly load?: EpisodeLoad;
};

/** Its parameters may name nodes by their roles (`nemesis/targets/roles.ts`). */
export type Inject = FaultCall & { readonly kind: "inject"; readonly id: string };

export type Act = Inject | { readonly kind: "heal"; readonly id: string };

export type NemesisSpec = {
  /** The fault-free periods at the start and end of the run, in milliseconds. */
  readonly quiet: { readonly firstMs: number; readonly lastMs: number };
  /** Whether instances of different entries may be active at once. */
  readonly overlap: boolean;
  readonly faults: readonly FaultSpec[];
  /** Whether `faults` run in order, each when the system has recovered from the previous one. */
  readonly sequential?: boolean;
  /** The healthy time between two faults. Without `sequential`, it repeats each planned entry that has no `everyMs`. */
  readonly gapMs?: Range;
  /** With `sequential`: the optional entries are the episodes of a search. None starts once they have taken `limitMs`. */
  readonly episodes?: { readonly limitMs?: number };
  /** `faultLimits` in YAML. Default: `within`. The fingerprints of stored campaign shards include the name of this field. */
  readonly atlas?: FaultLimits;
  /** Whether each run uses a random variation of this schedule (`nemesis/plan/vary-schedule.ts`). */
  readonly swarm?: boolean;
  /** A timed script that replaces `faults`, such as the recording of a run. */
  readonly script?: readonly ScriptStep[];
  /** With `script`: when the load ends if the workload sets no duration, milliseconds. */
  readonly endMs?: number;
  /** A step-by-step script, which can name nodes by role. */
  readonly steps?: readonly Step[];
  /** The time between repetitions of `steps`, in milliseconds. If absent, the steps run once. */
  readonly everyMs?: Range;
  /** The schedules of the load's phases. Each runs during its phase, next to this schedule. */
  readonly phases?: readonly { readonly name: string; readonly schedule: NemesisSpec }[];
};
