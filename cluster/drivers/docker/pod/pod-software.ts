import type { NodeStart } from "../../../interfaces/node-start.ts";
import type { CommandProbe } from "../../../interfaces/ready.ts";
import type { CommandEnd } from "../../command-end.ts";
import type { SetupOptions } from "../../run-setup.ts";
import type { Engine } from "../engine/engine.ts";
import type { EngineClock } from "./engine-clock.ts";
import type { Holder, Pod, PodPlan } from "./pod.ts";

export type Container = ReturnType<Engine["getContainer"]>;

/** What the nodes of a boot run, and how their containers are made. */
export type PodSoftware = {
  /** The port on which a node serves clients. */
  readonly port: number;
  /** Copied into each pod's volume; null if the image contains the software. */
  readonly code: Uint8Array | null;
  /** Patterns of files in the container that are logs, too. */
  readonly logs: readonly string[];
  readonly provenance: Readonly<Record<string, string>>;
  /**
   * Creates a node's container without starting it. It joins the holder's network namespace, so its address and rules survive
   * kills.
   */
  create(
    plan: PodPlan,
    place: {
      readonly holder: Holder;
      readonly holders: readonly Holder[];
      readonly clock: EngineClock;
      /** The volume to mount at the node's data directory; null if the run has no disk faults. */
      readonly dataVolume: string | null;
    },
  ): Promise<Container>;
  /** Creates the container that replaces the pod's current one with another version, without starting it. */
  recreate(pod: Pod, version: string): Promise<Container>;
  describeStart(pod: Pod): Promise<NodeStart>;
  /** See `RunOrder`. */
  runOrder(pod: Pod, order: string): Promise<void>;
  /** Runs the command of a `ready` probe. Absent: the nodes have no such probe. */
  readonly runReady?: (pod: Pod, probe: CommandProbe) => Promise<CommandEnd>;
  /** Called once all containers are running. Runs the remaining setup, and returns additional provenance. */
  settle(pods: readonly Pod[], options: SetupOptions): Promise<Readonly<Record<string, string>>>;
};
