import type { Op } from "porcupine-ts";
import type { CheckerResult } from "../../../reports/result.ts";
import type { Generator } from "../../../workloads/src/clients/generator.ts";
import type { CheckSpec, Workload } from "../../../workloads/src/workload.ts";
import type { Pace } from "../../interfaces/pace.ts";
import type { NodeProgram } from "../../interfaces/program.ts";
import type { System } from "../../interfaces/system.ts";
import type { BackgroundFaults } from "./world/background-faults.ts";
import type { World } from "./world/world.ts";

/** Runs a user's program in the simulator. Unlike a built-in system, it brings its own load and its own checks. */
export type ProgramHost = {
  /** Whether the nodes are real processes, so that no run repeats. */
  readonly isRealTime: boolean;
  readonly background: BackgroundFaults;
  open(run: HostedRequest): HostedRun;
};

export type HostedRequest = {
  readonly workload: Workload;
  readonly seed: number;
  /** The world is created after `open`, and before any node starts. */
  readonly world: () => Pick<World, "now" | "after">;
  readonly isInterrupted?: () => boolean;
  readonly onProgress: ((line: string) => void) | null;
  /** Receives the lines of the message log. */
  readonly traffic: ((line: string) => void) | undefined;
};

export type CheckHistory = (checks: readonly CheckSpec[], ops: readonly Op[]) => CheckerResult[];

export type HostedRun = {
  readonly program: NodeProgram<unknown>;
  readonly pace: Pace;
  readonly openClient: System["openClient"];
  readonly generator: Generator;
  /** A finding that ends the run early, and is then its only result. */
  stoppedBy(): CheckerResult | null;
  judge(ops: readonly Op[], checkHistory: CheckHistory): CheckerResult[];
  /** Ends all processes. Throws if the program needed something that the simulator lacks. */
  close(): void;
};
