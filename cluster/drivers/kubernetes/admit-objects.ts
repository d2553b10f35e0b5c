import { InputError } from "../../interfaces/errors.ts";
import type {
  ClusterApis,
  KubernetesObject,
  Manifest,
  Permission,
} from "../../interfaces/kubernetes.ts";
import { concernsOf, isInstalled } from "../../interfaces/manifests/concerns.ts";
import { type Kubectl, kubernetesError } from "./api/kubectl.ts";

type Kind = Pick<KubernetesObject, "apiVersion" | "kind"> & { readonly isNamespaced: boolean };

/** Whether a kind, such as `apps/Deployment`, is namespaced. */
export type Scopes = ReadonlyMap<string, boolean>;

function groupOf({ apiVersion }: Pick<KubernetesObject, "apiVersion">): string {
  return apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")));
}

/** The key of an object in `Scopes`. */
export function kindOf(object: Kind | KubernetesObject): string {
  return `${groupOf(object)}/${object.kind}`;
}

export function isCustom(object: KubernetesObject): boolean {
  return groupOf(object).includes(".") && !groupOf(object).endsWith(".k8s.io");
}

/** kubectl fails if one API is down, but still lists the others. A kind that it does not list is refused. */
export async function readKinds(kubectl: Kubectl, signal?: AbortSignal): Promise<Kind[]> {
  const { stdout, stderr } = await kubectl.attempt(["api-resources", "--no-headers"], { signal });
  const rows = [...stdout.matchAll(/(\S+) +(true|false) +(\S+) *$/gm)];
  if (rows.length === 0)
    throw kubernetesError(`cannot list the cluster's kinds of object: ${stderr}`);
  return rows.map(([, apiVersion = "", is, kind = ""]) => ({
    apiVersion,
    kind,
    isNamespaced: is === "true",
  }));
}

export function scopesOf(kinds: readonly Kind[]): Scopes {
  return new Map(kinds.map((one) => [kindOf(one), one.isNamespaced]));
}

export async function readApis(
  kubectl: Kubectl,
  signal?: AbortSignal,
): Promise<ClusterApis & { readonly scopes: Scopes }> {
  const [kinds, groups, { gitVersion }] = await Promise.all([
    readKinds(kubectl, signal),
    kubectl.run(["api-versions"], { signal }),
    kubectl.json<{ gitVersion: string }>(["get", "--raw=/version"], { signal }),
  ]);
  const withKinds = kinds.map(({ apiVersion, kind }) => `${apiVersion}/${kind}`);
  const apiVersions = [...(groups.match(/\S+/g) ?? []), ...withKinds];
  return { version: gitVersion, apiVersions, scopes: scopesOf(kinds) };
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
  const installed = manifests.filter(isInstalled);
  const known = new Map([...installed.flatMap(({ object }) => definedScope(object)), ...scopes]);
  function* problemsOf(object: KubernetesObject): Generator<string> {
    const isNamespaced = known.get(kindOf(object));
    if (isNamespaced === undefined)
      yield `has a kind that the cluster does not have in ${object.apiVersion}. Check it, or install its operator`;
    // kubectl would create the items instead.
    if ("items" in object) yield "has `items`, but is not a list";
    for (const [permission, reason] of concernsOf(object, namespace, isNamespaced))
      if (!allow.includes(permission))
        yield `${reason}. Remove that, or add ${permission} to --allow`;
  }
  const problems = installed.flatMap(({ object, place }) =>
    [...problemsOf(object)].map(
      (text) => `${place}: ${object.kind} ${object.metadata.name} ${text}`,
    ),
  );
  if (problems.length === 0) return installed.map(({ object }) => object);
  throw new InputError(
    ["Whitewater created nothing, because it refuses these objects:", ...problems].join("\n  "),
  );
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
