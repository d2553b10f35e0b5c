import type { KubernetesObject } from "../../interfaces/kubernetes.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { bootLabel, ownerLabels, runLabel } from "../run-labels.ts";
import { currentOwner } from "../run-owner.ts";
import { readKinds, scopesOf } from "./admit-objects.ts";
import { contextFlag, type Kubectl, kubernetesError, openKubectl } from "./api/kubectl.ts";
import { createNamespace, deleteNamespace } from "./api/namespace.ts";
import type { Stored } from "./api/objects.ts";

/** A namespace that Whitewater has created. */
export type OwnNamespace = {
  readonly kubectl: Kubectl;
  readonly uid: string;
  /** The kinds of its custom resources, such as `example.com/Database`. */
  readonly customKinds?: readonly string[] | undefined;
};

export const keptAnnotation = "whitewater.kept";
export const customKindsAnnotation = "whitewater.custom-kinds";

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
  customKinds: readonly string[] = [],
): Promise<OwnNamespace> {
  const kubectl = openKubectl(context, namespaceName(boot, purpose));
  const labels = {
    [bootLabel]: boot,
    ...(purpose === "agents" && { "pod-security.kubernetes.io/enforce": "privileged" }),
  };
  const annotations = {
    [runLabel]: run,
    ...ownerLabels(currentOwner()),
    ...(customKinds.length > 0 && { [customKindsAnnotation]: customKinds.join(",") }),
  };
  return { kubectl, customKinds, uid: await createNamespace(kubectl, { labels, annotations }) };
}

/** Deletes the custom resources, because an operator in the namespace must still run to finalize them. */
async function finalizeResources({ kubectl, uid, customKinds = [] }: OwnNamespace): Promise<void> {
  if (customKinds.length === 0) return;
  const { metadata } = await kubectl.json<Stored>([
    "get",
    `--raw=/api/v1/namespaces/${kubectl.namespace}`,
  ]);
  if (metadata.uid !== uid) return;
  // For a kind that is not namespaced, `--all` would mean the whole cluster.
  const scopes = scopesOf(await readKinds(kubectl));
  const kinds = customKinds
    .filter((kind) => scopes.get(kind) === true)
    .map((kind) => kind.split("/").reverse().join("."));
  if (kinds.length > 0)
    await kubectl.attempt(["delete", kinds.join(","), "--all"], { withinMs: waitWithinMs });
}

/** Kubernetes removes the objects outside a namespace a little later than the namespace. The next run needs their names. */
export async function awaitRemoval(
  context: string,
  objects: readonly KubernetesObject[],
): Promise<void> {
  const signal = AbortSignal.timeout(waitWithinMs);
  for (const object of objects) {
    const kubectl = openKubectl(context, object.metadata.namespace || "default");
    await kubectl.attempt(["wait", "--for=delete", "--filename=-"], {
      input: JSON.stringify(object),
      signal,
    });
  }
}

/** Resolves when the namespace is gone. Idempotent. */
export async function removeNamespace(own: OwnNamespace): Promise<void> {
  const { kubectl, uid } = own;
  const { namespace, context } = kubectl;
  // If this fails, the wait below reports a namespace that stays.
  await finalizeResources(own).catch(() => undefined);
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
