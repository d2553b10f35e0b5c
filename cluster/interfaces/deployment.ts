import type { ContainerPlan } from "./container.ts";
import type { KubernetesPlan } from "./kubernetes.ts";
import type { LocalApplication } from "./local-application.ts";
import type { NodeProgram } from "./program.ts";
import type { RunningCluster } from "./running.ts";

/** What runs on the nodes of a system. Each driver states which deployments it supports. */
export type Deployment =
  Program | ContainerPlan | RunningCluster | KubernetesPlan | LocalApplication;

/** A program that is written against `NodeEnv`, so that it runs both on real nodes and in the simulator. */
export type Program = {
  readonly kind: "program";
  /** The URL of the module that exports the `subject`. Simulator threads import it, because code cannot be sent to them. */
  readonly module: string;
  readonly program: NodeProgram<unknown>;
  /** Absolute path of the module that exports it as `program`. This module is bundled for real nodes. */
  readonly programFile: string;
  /** Present for a user's program, which only the simulator's world can run. It replaces the three fields above. */
  readonly hosted?: {
    /** Builds the program at the first call. Rejects with an `InputError`. */
    prepare(): Promise<PreparedProgram>;
    /** What faults can do to it. */
    readonly capabilities: readonly string[];
  };
};

/** Plain JSON for a simulator thread. Only the program's host knows the other fields. */
export type PreparedProgram = { readonly isRealTime: boolean };

export function hostedOf(owner?: { readonly deployment: Deployment }): Program["hosted"] {
  return owner?.deployment.kind === "program" ? owner.deployment.hosted : undefined;
}

/** The part of a deployment that real nodes need. */
export type RealDeployment =
  | Pick<Program, "kind" | "programFile">
  | ContainerPlan
  | RunningCluster
  | KubernetesPlan
  | LocalApplication;

/** Gives access to the settings that only containers have. */
export function containersOf(owner?: {
  readonly deployment: RealDeployment;
}): ContainerPlan | undefined {
  return owner?.deployment.kind === "containers" ? owner.deployment : undefined;
}
