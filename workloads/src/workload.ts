import type { CheckOptions } from "porcupine-ts";
import type { ExploreSpec } from "../../cluster/interfaces/exploration.ts";
import type { NodeOptions } from "../../cluster/interfaces/program.ts";
import type { Route } from "../../cluster/interfaces/system.ts";
import type { NemesisSpec } from "../../nemesis/plan/nemesis-spec.ts";
import type { ClientGroup, Contention, LoadPhase } from "./groups-and-phases.ts";
import type { KeysSpec, OperationSpec } from "./operation-spec.ts";

export type CheckSpec = { readonly checker: string; readonly options: CheckOptions };

/** The file of a search, and the flags that replace its keys. */
type Search = {
  readonly file: string;
  readonly text: string;
  readonly overrides: Readonly<Record<string, string | number | undefined>>;
  /** Types of fault to remove from every schedule. */
  readonly without?: readonly string[];
  /** On a real cluster: the time that the campaign gives the episodes of this boot, unless the file has a `duration`. */
  readonly bootLoadMs?: number;
};

/** A parsed and validated workload file, with defaults filled in. */
export type Workload = Contention & {
  readonly name: string;
  readonly summary: string;
  /** The name of the system under test, which is `system` in the file. */
  readonly subject: string;
  readonly nodes: number;
  /** The system's options, with defaults filled in. */
  readonly options: NodeOptions;
  /** With `groups`, this and `clientsMax` are their totals. */
  readonly clients: number;
  readonly clientsMax: number;
  readonly route: Route;
  readonly groups?: readonly ClientGroup[];
  readonly phases?: readonly LoadPhase[];
  /** With `endsWithSchedule`, only an estimate for planning. With `phases`, the sum of their durations. */
  readonly durationMs: number;
  /**
   * The file sets no `duration`, and the load ends when its sequential schedule has run once, or at the `end` of its script.
   * An exploration ends after its first tier, which has the most promising trials.
   */
  readonly endsWithSchedule?: true;
  /** Operations per second in an open loop. If absent, the clients run in a closed loop. */
  readonly ratePerSecond?: number;
  /** On a real cluster, a warm-up lowers the rate if the system cannot follow it. */
  readonly fitRate?: true;
  /** Present for `whitewater explore`, whose trials (small experiments) replace the load. `durationMs` is their budget. */
  readonly trials?: ExploreSpec;
  readonly timeoutMs: number;
  /** The number of clients that wait for their writes until a fault has ended. */
  readonly patientClients?: number;
  /** The number of locks that extra clients keep across faults. */
  readonly heldLocks?: number;
  /** Whether each node has an extra client that only reads. */
  readonly readers?: boolean;
  /** The percentage of the time in which transactions pause between their steps. */
  readonly pauses?: string;
  readonly keys: KeysSpec;
  /** With `groups` or `phases`, all of their operations. */
  readonly operations: readonly OperationSpec[];
  /** The clients' model. Default: the model of the first check that has one. */
  readonly model?: string;
  readonly nemesis: NemesisSpec;
  readonly after: {
    readonly heal: true;
    readonly settleMs: number;
    readonly readEveryKey: boolean;
    readonly lastWrite?: true;
  };
  readonly check: readonly CheckSpec[];
  /** In the simulator, whether each link and client has its own random stream. Absent: `shared`. */
  readonly randomStreams?: "shared" | "separate";
  /** Present if each seed chooses its own workload. The other fields are then only an example: call `workloadOfSeed`. */
  readonly search?: Search;
  /** For a search on a real cluster: the number of episodes that it drew for this boot. */
  readonly episodeCount?: number;
  /** The file has `nemesis: default`, so the user did not choose the faults. */
  readonly hasDefaultFaults?: true;
};

/** The most operations in one run of a built-in store. The history is in memory, at about 1 kB per operation. */
export const operationsMax = 2_000_000;

/** The latest time at which the load ends. */
export function loadLimitMs(workload: Pick<Workload, "durationMs" | "endsWithSchedule">): number {
  return workload.endsWithSchedule === true ? Number.POSITIVE_INFINITY : workload.durationMs;
}
