import type { ContainerPlan, NodeContainer } from "./container.ts";
import type { NodeName } from "./node-env.ts";

export const defaultAgentImage = "node:26-bookworm-slim";

export type Labels = Readonly<Record<string, string>>;

export function hasLabels(labels: Labels | undefined, wanted: Labels): boolean {
  return Object.entries(wanted).every(([name, value]) => labels?.[name] === value);
}

export function standInLabels(name: string): Labels {
  return { "whitewater.stand-in": name };
}

export type KubernetesObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name?: string;
    readonly namespace?: string;
    readonly labels?: Labels;
    readonly annotations?: Labels;
  };
  readonly [field: string]: unknown;
};

/** An object of the user's manifests or chart. `place` is its file and line, or its template. */
export type Manifest = { readonly object: KubernetesObject; readonly place: string };

/** The pods that are the nodes of one role. */
export type PodRole = Pick<ContainerPlan, "port" | "setup"> & {
  readonly name: string;
  readonly place: string;
  readonly nodes: readonly NodeName[];
  readonly pods: Labels;
  /** The container that faults and commands address. Null: the pod's default container. */
  readonly container: string | null;
  /** The data directory. False: the pods store nothing. Null: the file does not say. */
  readonly data: string | false | null;
  readonly leaderLabels: Labels | null;
};

/** The role of a pod with these labels. The most specific one wins. */
export function roleWith(
  labels: Labels | undefined,
  roles: readonly PodRole[],
): PodRole | undefined {
  const size = ({ pods }: PodRole): number => Object.keys(pods).length;
  return roles.filter(({ pods }) => hasLabels(labels, pods)).sort((a, b) => size(b) - size(a))[0];
}

/** What a chart finds in `.Capabilities`. The versions look like `batch/v1` and `batch/v1/CronJob`. */
export type ClusterApis = { readonly version: string; readonly apiVersions: readonly string[] };

/** A system that runs in a namespace of its own on a Kubernetes cluster. */
export type KubernetesPlan = Pick<ContainerPlan, "setup" | "orders" | "version"> & {
  readonly kind: "kubernetes";
  /** The objects to create, without lists and Helm's tests. Rejects with an `InputError`. */
  render(namespace: string, apis?: ClusterApis): Promise<readonly Manifest[]>;
  readonly roles: readonly PodRole[];
  /** Whether the manifests have a role binding or a custom resource. */
  readonly mayUseApi?: boolean;
  /** Whether a crash is no finding: in an application, or with `restart`. */
  readonly isRestarted?: boolean;
  /** The Services that clients use, by their names in `Topology.services`. A null port is the Service's only port. */
  readonly services: Readonly<
    Record<string, { readonly name: string; readonly port: number | null; readonly place: string }>
  >;
  /** The stand-ins, for which the driver creates a pod and a Service. Each has a role of the same name. */
  readonly standIns: Readonly<
    Record<
      string,
      {
        readonly port: number;
        readonly container: NodeContainer;
        /** The ports of each Service that leads to it. */
        readonly services: Readonly<Record<string, readonly number[]>>;
      }
    >
  >;
};

/** What a run may do outside its namespace, if the user allows it. */
export const permissions = [
  "agent",
  "cluster-objects",
  "other-namespaces",
  "exposed-services",
  "host-access",
  "hooks",
] as const;
export type Permission = (typeof permissions)[number];

/** It comes only from the person who starts a run, and never from a system file or a stored run. */
export type KubernetesAccess = {
  readonly context: string;
  readonly allow: readonly Permission[];
  /** The image of the agents, the relay and the stand-ins. */
  readonly agentImage?: string | undefined;
};
