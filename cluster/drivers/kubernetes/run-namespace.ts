import type { KubernetesObject } from "../../interfaces/kubernetes.ts";
import { scaled } from "../../interfaces/timeout-scale.ts";
import { bootLabel, ownerLabels, runLabel } from "../run-labels.ts";
import { currentOwner } from "../run-owner.ts";
import { groupOf, readScopes } from "./admit-objects.ts";
import { contextFlag, type Kubectl, kubernetesError, openKubectl } from "./api/kubectl.ts";
import { createNamespace, deleteNamespace } from "./api/namespace.ts";

/** A namespace that Whitewater has created. */
export type OwnNamespace = { readonly kubectl: Kubectl; readonly uid: string };

export const keptAnnotation = "whitewater.kept";

const removeWithinMs = scaled(180_000);
const waitWithinMs = scaled(30_000);

export function namespaceName(boot: string, purpose: "system" | "agents"): string {
  return `whitewater-${boot}${purpose === "agents" ? "-agents" : ""}`;
}

/** Only the agents' namespace is exempt from Pod Security. A label cannot hold every name, so the owner is in annotations. */
export async function openNamespace(
  context: string,
  purpose: "system" | "agents",
  { boot, run }: { readonly boot: string; readonly run: string },
): Promise<OwnNamespace> {
  const kubectl = openKubectl(context, namespaceName(boot, purpose));
  const labels = {
    [bootLabel]: boot,
    ...(purpose === "agents" && { "pod-security.kubernetes.io/enforce": "privileged" }),
  };
  const annotations = { [runLabel]: run, ...ownerLabels(currentOwner()) };
  return { kubectl, uid: await createNamespace(kubectl, { labels, annotations }) };
}

/** The namespace owns every object, so Kubernetes also removes those that are outside it. */
export async function createObjects(
  { kubectl, uid }: OwnNamespace,
  objects: readonly KubernetesObject[],
  signal: AbortSignal,
): Promise<void> {
  const ownerReferences = [{ apiVersion: "v1", kind: "Namespace", name: kubectl.namespace, uid }];
  const owned = objects.map((object) => ({
    ...object,
    metadata: { ...object.metadata, ownerReferences },
  }));
  const first = owned.filter(
    ({ kind }) => kind === "CustomResourceDefinition" || kind === "Namespace",
  );
  await kubectl.create(first, { signal });
  const definitions = first.flatMap(({ kind, metadata }) =>
    kind === "Namespace" ? [] : [`crd/${metadata.name}`],
  );
  if (definitions.length > 0)
    await kubectl.run(["wait", "--for=condition=Established", ...definitions], { signal });
  // Accounts, roles and settings have no `spec`, and must exist before the pods that use them.
  const rank = (object: KubernetesObject): number =>
    object["spec"] ? (object.kind === "Service" ? 1 : 2) : 0;
  const others = owned
    .filter((object) => !first.includes(object))
    .sort((a, b) => rank(a) - rank(b));
  const namespaceOf = ({ metadata }: KubernetesObject): string =>
    metadata.namespace || kubectl.namespace;
  for (const namespace of new Set(others.map(namespaceOf))) {
    const within = others.filter((object) => namespaceOf(object) === namespace);
    await openKubectl(kubectl.context, namespace).create(within, { signal });
  }
}

/** Deletes the custom resources, because an operator in the namespace must still run to finalize them. */
export async function finalizeResources(
  { kubectl }: OwnNamespace,
  objects: readonly KubernetesObject[],
): Promise<void> {
  const isCustom = (group: string): boolean => group.includes(".") && !group.endsWith(".k8s.io");
  const custom = objects.filter((object) => isCustom(groupOf(object)));
  if (custom.length === 0) return;
  // For a kind that is not namespaced, `--all` would mean the whole cluster.
  const scopes = await readScopes(kubectl);
  const own = custom.filter((object) => scopes.get(`${groupOf(object)}/${object.kind}`) === true);
  const kinds = new Set(own.map((object) => `${object.kind}.${groupOf(object)}`));
  if (kinds.size > 0)
    await kubectl.attempt(["delete", [...kinds].join(","), "--all"], { withinMs: waitWithinMs });
}

/** Resolves when the namespace is gone. Idempotent. */
export async function removeNamespace({ kubectl, uid }: OwnNamespace): Promise<void> {
  const { namespace, context } = kubectl;
  if (!(await deleteNamespace(kubectl, uid))) return;
  // Nobody needs a graceful shutdown now.
  await kubectl.attempt([
    "delete",
    `--raw=/api/v1/namespaces/${namespace}/pods?gracePeriodSeconds=1`,
  ]);
  const wait = ["wait", "--for=delete", `namespace/${namespace}`, `--timeout=${removeWithinMs}ms`];
  const { code, stderr } = await kubectl.attempt(wait, { withinMs: removeWithinMs + waitWithinMs });
  if (code === 0 || stderr.includes("(NotFound)")) return;
  throw kubernetesError(
    `Kubernetes has not removed the namespace ${namespace}. To see why, run \`kubectl ${contextFlag(context)} describe namespace ${namespace}\``,
  );
}
