// Matches the `roles` of a cluster on Kubernetes with the workloads in its manifests, such as StatefulSets, by their labels.
import {
  type Diagnostic,
  type Path,
  problemAt,
  unexpected,
} from "../../../workloads/src/yaml/diagnostic.ts";
import type { ValueOf } from "../../../workloads/src/yaml/schema-value.ts";
import { hasLabels, type Labels } from "../../interfaces/kubernetes.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { EntryService, RoleConfig, SystemConfig } from "../system-config.ts";
import type { serviceEntrySchema } from "./kubernetes-keys.ts";
import { behind, labelsIn, type Service, type Workload } from "./workloads.ts";

/** What the manifests contain. */
export type Inventory = {
  readonly workloads: readonly Workload[];
  readonly services: readonly Service[];
  readonly report: (finding: Diagnostic) => void;
  readonly warn: (finding: Diagnostic) => void;
};

/** A Service in `entry`, as it is written. */
export type ServiceEntry = ValueOf<typeof serviceEntrySchema> & { readonly path: Path };

/** Gives each role its number of nodes, and each Service of `entry` its roles. */
export function withPodRoles(
  written: SystemConfig,
  entries: readonly ServiceEntry[],
  inventory: Inventory,
): SystemConfig {
  const { workloads, services, report } = inventory;
  const all = Object.entries(written.roles ?? {}).map(([name, own]) => {
    const pods = labelsIn(own.pods);
    const matches = workloads.filter((one) => !one.isJob && hasLabels(one.labels, pods));
    return { name, own, pods, matches };
  });
  const pods = all.flatMap(({ name, own, pods, matches }) =>
    (matches.length > 0 ? matches : [{ labels: pods }]).map(({ labels }) => ({
      name,
      own,
      labels,
    })),
  );
  for (const { name, labels } of pods) {
    const other = all.find((role) => role.name !== name && hasLabels(labels, role.pods));
    if (other)
      report(
        problemAt(
          ["roles", other.name, "pods"],
          `also matches the pods of the role ${name}. Add a label that tells them apart`,
        ),
      );
  }
  const hasOperator = all.some(({ matches }) => matches.length === 0);
  const entryServices = entries.map((entry): EntryService => {
    // An operator also creates Services.
    const isCreatedLater = hasOperator && !services.some(({ name }) => name === entry.service);
    const found = isCreatedLater ? undefined : findService(entry, inventory);
    const selected = behind(found?.selector ?? {}, pods);
    // The Service may lead to a proxy that has no role.
    const possible = selected.length > 0 ? selected : pods;
    const withPort = possible.filter(({ own }) => own.port ?? written.port);
    const roles = (withPort.length > 0 ? withPort : possible).map(({ name }) => name);
    return { ...entry, port: found?.port ?? entry.port ?? null, roles };
  });
  const roles = mapValues(written.roles ?? {}, (own, name) => {
    const matches = all.find((role) => role.name === name)?.matches ?? [];
    return { ...own, nodes: countPods(["roles", name], own, matches, inventory) };
  });
  return { ...written, roles, entryServices };
}

function countPods(
  path: Path,
  { nodes, container }: Partial<RoleConfig>,
  matches: readonly Workload[],
  { workloads, report }: Inventory,
): number {
  for (const { name, containers } of matches) {
    const known = containers.map((one) => String(one["name"]));
    if (container !== undefined && !known.includes(container))
      report(
        unexpected(
          [...path, "container"],
          `a container of ${name} (${known.join(", ")})`,
          container,
          known,
        ),
      );
  }
  const replicas = matches.reduce((sum, one) => sum + (one.replicas ?? Number.NaN), 0);
  if (typeof nodes === "object")
    report(unexpected([...path, "nodes"], "the number of pods", nodes));
  else if (replicas > 0 && (nodes ?? replicas) !== replicas)
    report(
      problemAt(
        [...path, "nodes"],
        `is ${nodes}, but the manifests have ${replicas} such pods. Remove \`nodes\`, and set the replicas in the manifests`,
      ),
    );
  else if (replicas > 0 || nodes !== undefined) return nodes ?? replicas;
  else {
    const known = workloads
      .filter(({ isJob }) => !isJob)
      .map(({ name, selector }) => `${name} has ${labelsText(selector)}`);
    const text =
      matches.length > 0
        ? `the manifests give ${matches[0]?.name} no replicas. Set \`nodes\` to the number of its pods`
        : `no workload in the manifests has these labels (${known.join("; ") || "there is none"}). If an operator creates the pods, set \`nodes\` to their number`;
    report(problemAt([...path, "pods"], text));
  }
  return 1;
}

function labelsText(labels: Labels): string {
  return Object.entries(labels)
    .map((pair) => pair.join("="))
    .join(",");
}

/** The selector and the port of a Service in `entry`. Reports a problem if the manifests do not have them. */
export function findService(
  { service, port, path }: ServiceEntry,
  { services, report }: Inventory,
): (Pick<Service, "selector"> & Service["ports"][number]) | undefined {
  const found = services.find(({ name }) => name === service);
  const [chosen, other] = found?.ports.filter((one) => one.port === (port ?? one.port)) ?? [];
  if (found && chosen && !other) return { selector: found.selector, ...chosen };
  const known = found?.ports.map((one) => String(one.port)) ?? services.map(({ name }) => name);
  const list = known.join(", ") || "there is none";
  report(
    found
      ? problemAt(
          [...path, "port"],
          `expected a TCP port of the Service ${service} (${list}), got ${port ?? "none"}`,
        )
      : unexpected([...path, "service"], `a Service of the manifests (${list})`, service, known),
  );
  return undefined;
}
