import { setTimeout as sleep } from "node:timers/promises";
import { groupBy } from "porcupine-ts";
import type { KubernetesObject } from "../../interfaces/kubernetes.ts";
import { isCustom } from "./admit-objects.ts";
import { openKubectl } from "./api/kubectl.ts";
import type { OwnNamespace } from "./run-namespace.ts";

type Limits = {
  readonly signal: AbortSignal;
  readonly withinMs: number;
  readonly retryEveryMs?: number;
};

/** The namespace owns every object, so Kubernetes also removes those that are outside it. */
export async function createObjects(
  { kubectl, uid }: OwnNamespace,
  objects: readonly KubernetesObject[],
  { signal, withinMs, retryEveryMs = 1000 }: Limits,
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
  const namespaceOf = ({ metadata }: KubernetesObject): string =>
    metadata.namespace || kubectl.namespace;
  const create = async (some: readonly KubernetesObject[]): Promise<void> => {
    for (const [namespace, within] of groupBy(some, namespaceOf))
      await openKubectl(kubectl.context, namespace).create(within, { signal });
  };
  // The webhook of an operator rejects its resources until the operator has started.
  const waiting = new Set(owned.filter(isCustom));
  const endMs = performance.now() + withinMs;
  const offerCustom = async (): Promise<void> => {
    for (const object of waiting)
      await create([object]).then(
        () => waiting.delete(object),
        (error: Error) => {
          if (!error.message.includes("failed calling webhook") || performance.now() > endMs)
            throw error;
        },
      );
  };
  // Accounts, roles and settings have no `spec`, and must exist before the pods that use them.
  const others = owned.filter((object) => !first.includes(object) && !isCustom(object));
  const isEarly = ({ spec, kind }: KubernetesObject): boolean => !spec || kind === "Service";
  await create(others.filter(isEarly));
  await offerCustom();
  await create(others.filter((object) => !isEarly(object)));
  while (waiting.size > 0) await sleep(retryEveryMs).then(offerCustom);
}
