import type { Outages } from "porcupine-ts/internal";
import type { Control } from "../../cluster/interfaces/control.ts";
import type { Clock, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { RunEvents } from "../../cluster/interfaces/run-events.ts";
import type { Topology } from "../../cluster/interfaces/topology.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import type { Roster } from "../admin/roster.ts";
import type { ElectorateView, Fault } from "../fault.ts";
import type { EpisodeLoad, NemesisSpec } from "../plan/nemesis-spec.ts";
import type { NemesisLine } from "../verdict/fault-records.ts";
import type { Leadership } from "../verdict/leadership.ts";
import type { Requests, Simulated } from "./exact-replay.ts";
import type { Routine } from "./interpreter.ts";

export type NemesisOptions = Requests & {
  readonly spec: NemesisSpec;
  /** The remaining length of the run. If infinite, a sequential schedule ends the run. */
  readonly durationMs: number;
  /** Whether an earlier round has already done all that the schedule asks for. */
  readonly isRepeat?: boolean;
  /** The `timeouts.restart` of a system file. With it, a killed node counts as down until it is ready again. */
  readonly restartMs?: number | undefined;
  /** The clients' timeout. With it, nodes count as connected only over links that are fast enough for a request. */
  readonly operationMs?: number | undefined;
  /** Additional options for a sequential schedule. */
  readonly sequence?: {
    readonly leadership: Leadership;
    readonly outages?: Pick<Outages, "unservedSince">;
    /** Present if a suite is the load. It runs in rounds, with pauses between its requests. */
    readonly suite?: {
      /** The usual length of a round, and its limit. */
      readonly roundMs: number;
      readonly limitMs: number;
      /** Since this time, a round has passed through each replica. That takes `turns` rounds. */
      readonly passedNs: number;
      readonly turns: number;
      /** When a request last began or ended. */
      readonly askedNs: number;
    };
    readonly recoveryMs: number;
    /** Whether a system in which several nodes accept writes has recovered only when each of them does so again. */
    readonly waitsForWriters?: boolean;
    /** The number of acknowledged writes that the run needs for a verdict. */
    readonly writesMin: number;
    /** Gives the clients fresh keys, and the load of the episode that is about to begin. */
    readonly onEpisode?: (load: EpisodeLoad | undefined, leader: NodeName | null) => void;
    readonly onEpisodeEnd?: () => void;
    /** Ends the load. */
    readonly onEnd: () => void;
  };
  /** Whether each entry node of an application has served each of its operations since then. Asking sends them. */
  readonly hasServedSince?: ((sinceNs: number) => boolean) | undefined;
  /** How long the idle application took to serve each operation once. */
  readonly probeMs?: number | undefined;
  /** Whether an application finishes background work again. It has its own time limit. */
  readonly resumesWork?: (() => Routine<boolean>) | undefined;
  /** The source of the events that `when` and `until` wait for. */
  readonly events?: RunEvents | undefined;
  readonly rng: Rng;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly control: Control;
  /** Present with `Control.members`. */
  readonly roster?: Roster | undefined;
  /** Default: one group of all nodes. */
  readonly topology?: Topology;
  readonly electorates?: () => readonly ElectorateView[];
  /** Whether the system promises to survive a minority of nodes that forget what they acknowledged. */
  readonly survivesDataLoss?: boolean | undefined;
  /** Whether another node takes over when the leader fails. Default: true. */
  readonly hasFailover?: boolean | undefined;
  readonly clock: Clock;
  readonly simulated?: Simulated | undefined;
  /** Appends a line to the history, which adds `index` and `time`. */
  readonly record: (line: NemesisLine) => void;
  /** Receives short progress lines. Null if progress is not shown. */
  readonly onProgress: ((line: string) => void) | null;
};
