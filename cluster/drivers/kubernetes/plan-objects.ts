import type { KubernetesObject, KubernetesPlan, Permission } from "../../interfaces/kubernetes.ts";
import { moveNamespace } from "../../interfaces/manifests/move-namespace.ts";
import { admitObjects, kindOf, readApis } from "./admit-objects.ts";
import type { Kubectl } from "./api/kubectl.ts";
import { allowingPolicies } from "./links/network-policies.ts";
import { relayObjects } from "./relay/relay-objects.ts";
import { standInObjects } from "./stand-in-objects.ts";

type Settings = Readonly<{ allow: readonly Permission[]; image: string; usesAgents: boolean }>;

/** All objects that a run creates, and those of them that are outside its namespace. Rejects with an `InputError`. */
export async function planObjects(
  kubectl: Kubectl,
  plan: KubernetesPlan,
  { allow, image, usesAgents }: Settings,
  signal?: AbortSignal,
): Promise<{ all: KubernetesObject[]; outside: KubernetesObject[] }> {
  const { namespace } = kubectl;
  const { scopes, ...apis } = await readApis(kubectl, signal);
  const rendered = await plan.render(namespace, apis);
  const manifests = allow.includes("other-namespaces")
    ? rendered
    : moveNamespace(rendered, namespace).manifests;
  const admitted = admitObjects(manifests, { namespace, allow, scopes });
  const outside = admitted.filter(
    (one) =>
      scopes.get(kindOf(one)) === false || (one.metadata.namespace || namespace) !== namespace,
  );
  const inside = admitted.filter((one) => !outside.includes(one));
  const policies = allowingPolicies(inside, { usesAgents, standIns: plan.standIns });
  const standIns = await standInObjects(plan, image);
  return { all: [...relayObjects(image), ...standIns, ...admitted, ...policies], outside };
}
