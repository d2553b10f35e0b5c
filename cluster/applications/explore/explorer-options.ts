import type { Routine } from "../../../nemesis/actor/interpreter.ts";
import type { Edge } from "../../interfaces/calls.ts";
import type { ExploreSpec } from "../../interfaces/exploration.ts";
import type { Aim, CallLog, SeenCall } from "../../interfaces/named-calls.ts";
import type { NodeListener } from "../../interfaces/run-events.ts";
import type { Snapshot } from "./trials/responses.ts";
import type { SenderOptions } from "./trials/trial-calls.ts";

/** How trials act on the calls between services. A string says why Whitewater could not. */
export type CallAccess = {
  takeLog(): Routine<CallLog | string>;
  setAim(aim: Aim, isArmed: boolean): Routine<string | undefined>;
  /** Kills the caller of a held call, disarms the aim, and starts the caller again. */
  restart(call: SeenCall, aim: Aim): Routine<string | undefined>;
  mayFail(edge: Edge): boolean;
  mayKill(service: string): boolean;
  /** All stores that the file names, if none has got a call since the first trial. */
  unusedStores(): readonly string[];
};

export type ExplorerOptions = SenderOptions & {
  readonly spec: ExploreSpec;
  /** The names of the accepted results, without that of the system. */
  readonly baseline: readonly string[];
  readonly budgetMs: number;
  /** Whether the first tier goes on after the budget. */
  readonly mayOverrun: boolean;
  readonly drainMs: number;
  readonly restartMs: number;
  /** Absent without the proxy. */
  readonly calls: CallAccess | undefined;
  /** Waits for the `drained` commands, and describes one that does not hold in time. Absent if there are none. */
  readonly drain: (() => Routine<string | undefined>) | undefined;
  /** What the commands and the stand-ins show now. */
  readShared(): Routine<Snapshot>;
  /** The commands in `check` that failed in the last of those, with the lines of their output. */
  failedChecks(): { readonly text: string; readonly lines: readonly string[] }[];
  /** Describes an exit in the current boot for which the application is to blame. */
  crash(): { readonly reason: string; readonly service: string } | undefined;
  /** Describes each exit since the last call that a restart policy covers. */
  takeRestarts(): string[];
  /** What the stand-ins show now. */
  readEffects(): Routine<Snapshot>;
  /** The numbers that all trials may share, apart from those of requests. */
  readCounters(): Routine<Snapshot>;
  /** Why the effects may be incomplete. */
  doubtsAboutEffects(): string[];
  /** Passes on the output of all nodes from now on. Their exits then no longer count. Absent if the run does not follow it. */
  readonly followOutput?: ((onLog: NodeListener["onLog"]) => void) | undefined;
  /** The place of a statement in its caller's sources, if those are at hand. */
  readonly findStatement?: (call: SeenCall) => string | undefined;
  bootAgain(): Routine<string | undefined>;
  onProgress(line: string): void;
};
