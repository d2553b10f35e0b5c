import { InputError } from "../../interfaces/errors.ts";
import type { KubernetesObject, Manifest, Permission } from "../../interfaces/kubernetes.ts";
import { type Kubectl, kubernetesError } from "./api/kubectl.ts";

/** Whether a kind, such as `apps/Deployment`, is namespaced. */
export type Scopes = ReadonlyMap<string, boolean>;

/** Null: no permission allows it. */
type Concern = readonly [permission: Permission | null, reason: string];

const exposingKinds =
  /^(Ingress(Route.*)?|Gateway|(HTTP|GRPC|TCP|TLS|UDP)?Route|VirtualService|HTTPProxy)$/;
const hostFields = ["hostNetwork", "hostPID", "hostIPC", "hostPath", "hostPort", "privileged"];
/** These volumes name storage that exists outside the run. */
const outsideVolume =
  /^(nfs|iscsi|csi|fc|rbd|cephfs|cinder|glusterfs|azureFile|awsElasticBlockStore|.*Disk|.*Volume)$/;
/** Their fields are names that the user chose. */
const dataKinds = ["ConfigMap", "Secret", "CustomResourceDefinition"];

function groupOf({ apiVersion }: Pick<KubernetesObject, "apiVersion">): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")));
}

/** The key of an object in `Scopes`. */
export function kindOf(object: KubernetesObject): string {
  return `${groupOf(object)}/${object.kind}`;
}

export function isCustom(object: KubernetesObject): boolean {
  return groupOf(object).includes(".") && !groupOf(object).endsWith(".k8s.io");
}

/** kubectl fails if one API is down, but still lists the others. A kind that it does not list is refused. */
export async function readScopes(kubectl: Kubectl, signal?: AbortSignal): Promise<Scopes> {
  const { stdout, stderr } = await kubectl.attempt(["api-resources", "--no-headers"], { signal });
  const rows = [...stdout.matchAll(/(\S+) +(true|false) +(\S+) *$/gm)];
  if (rows.length === 0)
    throw kubernetesError(`cannot list the cluster's kinds of object: ${stderr}`);
  return new Map(
    rows.map(([, apiVersion = "", is, kind]) => [
      `${groupOf({ apiVersion })}/${kind}`,
      is === "true",
    ]),
  );
}

/** Returns the objects to create. Throws an `InputError` for those that reach beyond the namespace without the user's consent. */
export function admitObjects(
  manifests: readonly Manifest[],
  {
    namespace,
    allow,
    scopes,
  }: { readonly namespace: string; readonly allow: readonly Permission[]; readonly scopes: Scopes },
): KubernetesObject[] {
  const installed = manifests.filter(({ object }) => /install/.test(hookOf(object) ?? "install"));
  const known = new Map([...installed.flatMap(({ object }) => definedScope(object)), ...scopes]);
  const problems = installed.flatMap(({ object, place }) =>
    [...concernsOf(object, namespace, known)]
      .filter(([permission]) => permission === null || !allow.includes(permission))
      .map(([permission, reason]) => {
        const advice = permission === null ? "" : `. Remove that, or add ${permission} to --allow`;
        return `${place}: ${object.kind} ${object.metadata.name} ${reason}${advice}`;
      }),
  );
  if (problems.length === 0) return installed.map(({ object }) => object);
  throw new InputError(
    ["Whitewater created nothing, because it refuses these objects:", ...problems].join("\n  "),
  );
}

function hookOf({ metadata }: KubernetesObject): string | undefined {
  return metadata.annotations?.["helm.sh/hook"];
}

function definedScope({ kind, spec }: KubernetesObject): [string, boolean][] {
  if (kind !== "CustomResourceDefinition") return [];
  const { group, names, scope } = (spec ?? {}) as {
    group?: string;
    names?: { kind?: string };
    scope?: string;
  };
  return [[`${group}/${names?.kind}`, scope === "Namespaced"]];
}

function* concernsOf(object: KubernetesObject, own: string, scopes: Scopes): Generator<Concern> {
  const { kind, apiVersion, metadata } = object;
  const isNamespaced = scopes.get(kindOf(object));
  if (isNamespaced === undefined)
    yield [
      null,
      `has a kind that the cluster does not have in ${apiVersion}. Check it, or install its operator`,
    ];
  // kubectl would create the items instead.
  if ("items" in object) yield [null, "has `items`, but is not a list"];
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
