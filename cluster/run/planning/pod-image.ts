import { InputError } from "../../interfaces/errors.ts";
import {
  hasLabels,
  type KubernetesObject,
  type KubernetesPlan,
  type Labels,
  roleWith,
} from "../../interfaces/kubernetes.ts";
import type { Topology } from "../../interfaces/topology.ts";

// Applies `--image` to a system on Kubernetes.

type Container = { readonly name: string; image: string };
type PodTemplate = {
  readonly metadata?: KubernetesObject["metadata"];
  readonly spec?: { containers?: Container[]; initContainers?: Container[] };
};
type Spec = { template?: PodTemplate; jobTemplate?: { spec: Spec }; selector?: Labels } | undefined;

/**
 * Replaces the image of the roles, or of an application's entry. Every container with that image gets the new one, because
 * a migration or a worker must match its server.
 */
export function withPodImage(
  plan: KubernetesPlan,
  topology: Topology,
  image: string,
): KubernetesPlan {
  const render: KubernetesPlan["render"] = async (namespace, apis) => {
    const manifests = structuredClone(await plan.render(namespace, apis));
    const objects = manifests.map(({ object }) => object);
    const tested = [...new Set(testedImages(plan, topology, objects))];
    if (tested.length !== 1) {
      const problem =
        tested.length === 0
          ? "no pod template in the manifests belongs to them"
          : `they use ${tested.join(" and ")}`;
      throw new InputError(
        `--image replaces the one image of the tested pods, but ${problem}. Set the image in the manifests or in the chart's values`,
      );
    }
    for (const { spec } of objects.flatMap(podsOf)) {
      for (const container of [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])])
        if (container.image === tested[0]) container.image = image;
    }
    return manifests;
  };
  return { ...plan, render };
}

function podsOf(object: KubernetesObject): PodTemplate[] {
  const spec = object["spec"] as Spec;
  const template = object.kind === "Pod" ? object : (spec?.jobTemplate?.spec ?? spec)?.template;
  return template ? [template] : [];
}

function testedImages(
  { roles, services }: KubernetesPlan,
  { application, entry = [] }: Topology,
  objects: readonly KubernetesObject[],
): string[] {
  const selectors = objects
    .filter(
      ({ kind, metadata }) =>
        kind === "Service" && entry.some((one) => services[one]?.name === metadata.name),
    )
    .map((service) => (service["spec"] as Spec)?.selector);
  // A Job may have the labels of a role, but its pods are no nodes.
  const pods = objects.filter(({ kind }) => kind !== "Job" && kind !== "CronJob").flatMap(podsOf);
  return pods.flatMap(({ metadata, spec }) => {
    const role = roleWith(metadata?.labels, roles);
    const isEntry =
      role?.nodes.some((node) => entry.includes(node)) ||
      selectors.some((selector) => selector && hasLabels(metadata?.labels, selector));
    if (role === undefined || (application && !isEntry)) return [];
    const name =
      role.container ?? metadata?.annotations?.["kubectl.kubernetes.io/default-container"];
    return spec?.containers?.find((one) => name === undefined || one.name === name)?.image ?? [];
  });
}
