import type { KubernetesObject, Manifest, Permission } from "../kubernetes.ts";

type Concern = readonly [permission: Permission, reason: string];

const exposingKinds =
  /^(Ingress(Route.*)?|Gateway|(HTTP|GRPC|TCP|TLS|UDP)?Route|VirtualService|HTTPProxy)$/;
const hostFields = ["hostNetwork", "hostPID", "hostIPC", "hostPath", "hostPort", "privileged"];
/** These volumes name storage that exists outside the run. */
const outsideVolume =
  /^(nfs|iscsi|csi|fc|rbd|cephfs|cinder|glusterfs|azureFile|awsElasticBlockStore|.*Disk|.*Volume)$/;
/** Their fields are names that the user chose. */
const dataKinds = ["ConfigMap", "Secret", "CustomResourceDefinition"];

function hookOf({ metadata }: KubernetesObject): string | undefined {
  return metadata.annotations?.["helm.sh/hook"];
}

/** Helm's other hooks never run. */
export function isInstalled({ object }: Manifest): boolean {
  return /install/.test(hookOf(object) ?? "install");
}

/** The ways in which a Kubernetes object reaches beyond the run's namespace `own`. Each needs its permission in `--allow`. */
export function* concernsOf(
  object: KubernetesObject,
  own: string,
  isNamespaced: boolean | undefined,
): Generator<Concern> {
  const { kind, metadata } = object;
  if (isNamespaced === false) yield ["cluster-objects", "belongs to the whole cluster"];
  if (isNamespaced && (metadata.namespace || own) !== own)
    yield ["other-namespaces", `names the namespace ${metadata.namespace}`];
  if (hookOf(object) !== undefined) yield ["hooks", "is a Helm hook"];
  if (exposingKinds.test(kind))
    yield ["exposed-services", "routes traffic from outside the cluster"];
  if (Object.keys(metadata.annotations ?? {}).some((name) => name.startsWith("external-dns.")))
    yield ["exposed-services", "has an annotation of external-dns"];
  // A custom resource can have a pod, a Service or a claim at any depth.
  for (const [name, value] of dataKinds.includes(kind) ? [] : fieldsOf({ spec: object["spec"] })) {
    if (hostFields.includes(name) && value) yield ["host-access", `uses ${name}`];
    if (name === "volumeName" && value) yield ["cluster-objects", `claims the volume ${value}`];
    if (name === "priorityClassName" && value)
      yield ["cluster-objects", `has the priority class ${value}, so it could evict other pods`];
    if (name === "volumes" && Array.isArray(value))
      for (const source of value
        .flatMap((volume) => Object.keys(Object(volume)))
        .filter((key) => outsideVolume.test(key)))
        yield ["cluster-objects", `mounts a volume of the type ${source}`];
    if (Object(value).accessModes && Object(value).selector)
      yield ["cluster-objects", "selects an existing volume"];
    if (value === "LoadBalancer" || value === "NodePort")
      yield ["exposed-services", `has the type ${value}`];
    if (name === "externalIPs" && String(value ?? "") !== "")
      yield ["exposed-services", "has externalIPs"];
  }
}

function* fieldsOf(value: unknown): Generator<[string, unknown]> {
  if (typeof value !== "object" || value === null) return;
  for (const field of Object.entries(value)) {
    yield field;
    yield* fieldsOf(field[1]);
  }
}
