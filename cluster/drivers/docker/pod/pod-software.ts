import type { CommandProbe } from "../../../interfaces/ready.ts";
import type { CommandEnd } from "../../command-end.ts";
import type { Engine } from "../engine/engine.ts";
import type { EngineClock } from "./engine-clock.ts";
import type { Holder, Pod, PodPlan } from "./pod.ts";
import type { SetupOptions } from "./run-setup.ts";

export type Container = ReturnType<Engine["getContainer"]>;

/** What the nodes of a boot run, and how their containers are made. */
export type PodSoftware = {
  /** Where it answers clients. */
  readonly port: number;
  /** Copied into the volume of each pod; null where it comes with its image. */
  readonly code: Uint8Array | null;
  /** Patterns of files in the container that are logs, too. */
  readonly logs: readonly string[];
  readonly provenance: Readonly<Record<string, string>>;
  /** A node's container, not started. It joins the holder's network namespace: address and rules outlive its kills. */
  create(
    plan: PodPlan,
    place: {
      readonly holder: Holder;
      readonly holders: readonly Holder[];
      readonly clock: EngineClock;
    },
  ): Promise<Container>;
  /** As `RunOrder` says. */
  runOrder(pod: Pod, order: string): Promise<void>;
  /** Runs the command of a `ready` probe. Absent: the nodes have no such probe. */
  readonly runReady?: (pod: Pod, probe: CommandProbe) => Promise<CommandEnd>;
  /** Done once all containers run: what is still to be set up, and more of the provenance. */
  settle(pods: readonly Pod[], options: SetupOptions): Promise<Readonly<Record<string, string>>>;
};
