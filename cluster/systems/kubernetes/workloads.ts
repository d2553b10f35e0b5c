import { listIn, type Mapping, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { hasLabels, type Labels, type Manifest } from "../../interfaces/kubernetes.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { storeName, storeOf } from "../compose/known-stores.ts";
import { valueAt } from "./kubernetes-keys.ts";

/** An object that makes pods. */
export type Workload = {
  readonly kind: string;
  readonly name: string;
  /** The labels of its pods. */
  readonly labels: Labels;
  readonly selector: Labels;
  /** Null for a DaemonSet, where the cluster decides. */
  readonly replicas: number | null;
  readonly isJob: boolean;
  readonly containers: readonly Mapping[];
  readonly hasClaim: boolean;
};

export type Service = {
  readonly name: string;
  readonly selector: Labels;
  readonly isHeadless: boolean;
  /** Only the TCP ports. `target` is the number or the name of a container's port. */
  readonly ports: readonly { readonly port: number; readonly target: unknown }[];
};

const workloadKinds =
  "Deployment StatefulSet ReplicaSet ReplicationController DaemonSet Job Pod".split(" ");

export function labelsIn(value: unknown): Labels {
  return mapValues(mappingIn(value), String);
}

export function workloadsIn(manifests: readonly Manifest[]): Workload[] {
  return manifests.flatMap(({ object }) => {
    const { kind, metadata, spec } = object;
    if (!workloadKinds.includes(kind)) return [];
    const pod = kind === "Pod" ? object : valueAt(spec, "template");
    const { containers, volumes, restartPolicy } = mappingIn(valueAt(pod, "spec"));
    const labels = labelsIn(valueAt(pod, "metadata", "labels"));
    return {
      kind,
      name: metadata.name ?? "",
      labels,
      selector: labelsIn(valueAt(spec, "selector", "matchLabels") ?? labels),
      replicas: kind === "DaemonSet" ? null : Number(valueAt(spec, "replicas") ?? 1),
      isJob: kind === "Job" || restartPolicy === "Never" || restartPolicy === "OnFailure",
      containers: listIn(containers).map(mappingIn),
      hasClaim:
        listIn(valueAt(spec, "volumeClaimTemplates")).length > 0 ||
        listIn(volumes).some((volume) => valueAt(volume, "persistentVolumeClaim")),
    };
  });
}

export function servicesIn(manifests: readonly Manifest[]): Service[] {
  return manifests.flatMap(({ object: { apiVersion, kind, metadata, spec } }) => {
    if (kind !== "Service" || apiVersion !== "v1") return [];
    return {
      name: metadata.name ?? "",
      selector: labelsIn(valueAt(spec, "selector")),
      isHeadless: valueAt(spec, "clusterIP") === "None",
      ports: portsOf(spec).map(({ port, targetPort }) => ({
        port: Number(port),
        target: targetPort ?? port,
      })),
    };
  });
}

/** The TCP ports of a container, or of the `spec` of a Service. */
export function portsOf(owner: unknown): Mapping[] {
  return listIn(valueAt(owner, "ports"))
    .map(mappingIn)
    .filter(({ protocol }) => (protocol ?? "TCP") === "TCP");
}

export function targetPortOf({ containers }: Workload, target: unknown): number | undefined {
  const named = containers.flatMap(portsOf).find(({ name }) => name === target);
  return Number(named?.["containerPort"] ?? target) || undefined;
}

/** The pods that a Service may lead to. If none has all its labels, a program must add the others later, as Patroni does. */
export function behind<Pods extends { readonly labels: Labels }>(
  selector: Labels,
  all: readonly Pods[],
): Pods[] {
  const possible = all.filter(({ labels }) => hasLabels({ ...selector, ...labels }, selector));
  const shared = ({ labels }: Pods): number =>
    Object.keys(selector).filter((name) => name in labels).length;
  const most = Math.max(...possible.map(shared));
  return possible.filter((pods) => shared(pods) === most);
}

/** The labels that tell its pods from those of the other workloads, if any do. */
export function ownLabels(workload: Workload, all: readonly Workload[]): Labels | undefined {
  const isOwn = (among: readonly Workload[]) => (labels: Labels) =>
    Object.keys(labels).length > 0 &&
    among.every((other) => other === workload || !hasLabels(other.labels, labels));
  const choices = [workload.selector, workload.labels];
  return choices.find(isOwn(all)) ?? choices.find(isOwn(all.filter(({ isJob }) => !isJob)));
}

/** The container of a data store or a queue that Whitewater knows. */
export function storeContainer({ containers }: Workload): Mapping | undefined {
  return containers.find(({ name, image, command, args, env, readinessProbe }) => {
    const healthcheck = { test: valueAt(readinessProbe, "exec", "command") };
    return storeOf(String(name), {
      image,
      entrypoint: command,
      command: args,
      environment: env,
      healthcheck,
    });
  });
}

/** A known data store counts. So does a StatefulSet or a workload with a volume claim, unless it has the image of an entry. */
export function isStore(workload: Workload, entries: readonly Workload[]): boolean {
  const { name, kind, hasClaim, containers } = workload;
  if (storeContainer(workload) || storeOf(name, {}) || storeName.test(name)) return true;
  if (entries.some((entry) => entry.containers[0]?.["image"] === containers[0]?.["image"]))
    return false;
  return hasClaim || kind === "StatefulSet";
}
