import type { Labels } from "../../../interfaces/kubernetes.ts";

// The fields of the API's objects that the driver reads.

export type Stored = {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly labels?: Labels;
    readonly annotations?: Labels;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly { kind: string; name: string; controller?: boolean }[];
  };
};

type Reason = { readonly reason?: string; readonly message?: string };
export type Condition = Reason & { readonly type: string; readonly status: string };

export type Exit = Reason & { readonly exitCode: number; readonly containerID?: string };

type ContainerState = {
  readonly running?: { readonly startedAt?: string };
  readonly waiting?: Reason;
  readonly terminated?: Exit;
};

export type ContainerStatus = {
  readonly name: string;
  readonly containerID?: string;
  readonly imageID?: string;
  readonly restartCount: number;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
};

type Resources = { readonly requests?: { readonly cpu?: string } };

export type Container = {
  readonly name: string;
  readonly image: string;
  readonly ports?: readonly { name?: string; containerPort: number }[];
  readonly resources?: Resources;
  readonly lifecycle?: {
    readonly preStop?: {
      readonly exec?: { command: readonly string[] };
      readonly sleep?: { seconds: number };
      readonly httpGet?: { path?: string; port: number | string; scheme?: string };
    };
  };
  readonly volumeMounts?: readonly { name: string; mountPath: string; readOnly?: boolean }[];
};

export type Pod = Stored & {
  readonly spec: {
    readonly nodeName?: string;
    readonly resources?: Resources;
    readonly hostNetwork?: boolean;
    readonly hostPID?: boolean;
    readonly terminationGracePeriodSeconds?: number;
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly volumes?: readonly { readonly name: string; readonly [kind: string]: unknown }[];
  };
  readonly status: Reason & {
    readonly phase?: string;
    readonly podIP?: string;
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
  };
};

export type Service = Stored & {
  readonly spec: {
    readonly clusterIP?: string;
    readonly sessionAffinity?: string;
    readonly selector?: Labels;
    readonly ports?: readonly { readonly port: number }[];
  };
};

export type EndpointSlice = Stored & {
  readonly ports?: readonly { readonly port: number }[] | null;
  readonly endpoints?:
    | readonly { readonly addresses: readonly string[]; conditions?: { ready?: boolean } }[]
    | null;
};

export type ClusterEvent = Stored &
  Reason & {
    readonly type?: string;
    readonly lastTimestamp?: string;
    readonly involvedObject: { kind: string; name: string; uid?: string };
  };

export type Job = Stored & { readonly status: { readonly conditions?: readonly Condition[] } };

export function serviceOf({ metadata }: EndpointSlice): string | undefined {
  return metadata.labels?.["kubernetes.io/service-name"];
}

/** Where a Service sends new connections. */
export function addressesBehind(service: string, slices: readonly EndpointSlice[]): string[] {
  return slices
    .flatMap((slice) => (serviceOf(slice) === service && slice.endpoints) || [])
    .flatMap(({ addresses, conditions }) => (conditions?.ready === false ? [] : addresses));
}

export function holds(conditions: readonly Condition[] | undefined, type: string): boolean {
  return conditions?.some((one) => one.type === type && one.status === "True") === true;
}
