import { setTimeout as sleep } from "node:timers/promises";
import type { KubernetesObject } from "../../interfaces/kubernetes.ts";
import { isCustom } from "./admit-objects.ts";
import { openKubectl } from "./api/kubectl.ts";
import type { OwnNamespace } from "./run-namespace.ts";

const retryEveryMs = 1000;

/** The namespace owns every object, so Kubernetes also removes those that are outside it. */
export async function createObjects(
  { kubectl, uid }: OwnNamespace,
  objects: readonly KubernetesObject[],
  { signal, withinMs }: { readonly signal: AbortSignal; readonly withinMs: number },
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
    .filter((object) => !first.includes(object) && !isCustom(object))
    .sort((a, b) => rank(a) - rank(b));
  const namespaceOf = ({ metadata }: KubernetesObject): string =>
    metadata.namespace || kubectl.namespace;
  for (const namespace of new Set(others.map(namespaceOf))) {
    const within = others.filter((object) => namespaceOf(object) === namespace);
    await openKubectl(kubectl.context, namespace).create(within, { signal });
  }
  // The webhook of an operator rejects its resources until the operator has started.
  const endMs = performance.now() + withinMs;
  for (const object of owned.filter(isCustom)) {
    const { create } = openKubectl(kubectl.context, namespaceOf(object));
    const createWhenAdmitted = (): Promise<void> =>
      create([object], { signal }).catch((error: Error) => {
        if (!error.message.includes("failed calling webhook") || performance.now() > endMs)
          throw error;
        return sleep(retryEveryMs).then(createWhenAdmitted);
      });
    await createWhenAdmitted();
  }
}
