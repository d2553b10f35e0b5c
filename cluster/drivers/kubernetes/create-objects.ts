import { setTimeout as sleep } from "node:timers/promises";
import type { KubernetesObject } from "../../interfaces/kubernetes.ts";
import { isCustom } from "./admit-objects.ts";
import { type Kubectl, openKubectl } from "./api/kubectl.ts";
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
    for (const [namespace, within] of Map.groupBy(some, namespaceOf))
      await openKubectl(kubectl.context, namespace).create(within, { signal });
  };
  // The webhook of an operator rejects its resources until the operator has started.
  const waiting = new Set(owned.filter(isCustom));
  const endMs = performance.now() + withinMs;
  const offerCustom = async (): Promise<void> => {
    for (const object of waiting)
      await create([object]).then(
        () => waiting.delete(object),
        (error) => forgiveWebhook(error, endMs),
      );
  };
  // As with Helm, webhooks follow their servers. Otherwise they would reject those, and the relay.
  const webhooks = owned.filter(({ kind }) => kind.endsWith("WebhookConfiguration"));
  const others = owned.filter(
    (one) => !first.includes(one) && !webhooks.includes(one) && !isCustom(one),
  );
  // Accounts, roles and settings have no `spec`, and must exist before the pods that use them.
  const isEarly = ({ spec, kind }: KubernetesObject): boolean => !spec || kind === "Service";
  await create(others.filter(isEarly));
  if (webhooks.length === 0) await offerCustom();
  await create(others.filter((object) => !isEarly(object)));
  await create(webhooks);
  while (waiting.size > 0) await sleep(retryEveryMs).then(offerCustom);
}

/** Creates an object, which a webhook of the system may reject until its server has started. */
export async function createPatiently(
  kubectl: Kubectl,
  object: KubernetesObject,
  { signal, withinMs, retryEveryMs = 1000 }: Limits,
): Promise<void> {
  for (const endMs = performance.now() + withinMs; ; await sleep(retryEveryMs)) {
    try {
      return await kubectl.create([object], { signal });
    } catch (error) {
      forgiveWebhook(error, endMs);
    }
  }
}

function forgiveWebhook(error: unknown, untilMs: number): void {
  if (!String(error).includes("failed calling webhook") || performance.now() > untilMs) throw error;
}
