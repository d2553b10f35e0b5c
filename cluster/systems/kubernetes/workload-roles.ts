import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import { type Path, problemAt, unexpected } from "../../../workloads/src/yaml/diagnostic.ts";
import { standInLabels } from "../../interfaces/kubernetes.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { replicaNames } from "../compose/application-services.ts";
import { entryPorts, withServiceRoles } from "../roles/application.ts";
import type { EntryService, SystemConfig } from "../system-config.ts";
import { findService, type Inventory, type ServiceEntry } from "./pod-roles.ts";
import {
  behind,
  isStore,
  ownLabels,
  portsOf,
  storeContainer,
  targetPortOf,
  type Workload,
} from "./workloads.ts";

/** Rewrites an application with a role for each long-running workload, such as a Deployment, and for each fake outside service. */
export function withWorkloadRoles(
  written: SystemConfig,
  entries: readonly ServiceEntry[],
  inventory: Inventory,
): SystemConfig {
  const { workloads, report } = inventory;
  const running = chooseWorkloads(written, inventory);
  const ports = entryPorts(written);
  const entryServices = entries.map((entry): EntryService => {
    const found = findService(entry, inventory);
    const hasSelector = found && Object.keys(found.selector).length > 0;
    const selected = hasSelector ? behind(found.selector, running) : [];
    if (found && selected.length === 0)
      report(
        problemAt(
          entry.path,
          `the Service ${entry.service} selects no long-running workload of the manifests`,
        ),
      );
    for (const one of selected)
      ports.set(one.name, ports.get(one.name) ?? targetPortOf(one, found?.target) ?? 0);
    return { ...entry, port: found?.port ?? null, roles: selected.map(({ name }) => name) };
  });
  // The top-level `setup` runs in the first node.
  const first = [...ports.keys()].flatMap((name) => running.filter((one) => one.name === name));
  const tested = [...new Set([...first, ...running])].map((workload) => {
    const { name, containers, replicas } = workload;
    const serving = containers.find((one) =>
      portsOf(one).some(({ containerPort }) => containerPort === ports.get(name)),
    );
    const container = containers.length > 1 && (serving ?? storeContainer(workload));
    const pods = ownLabels(workload, workloads);
    if (pods === undefined)
      report(
        problemAt(["kubernetes"], `the pods of ${name} need a label that no other workload has`),
      );
    const keys = { pods: pods ?? {}, ...(container && { container: String(container["name"]) }) };
    const nodes = replicaNames(name, Math.min(replicas ?? 0, nodesMax + 1));
    return [name, { nodes, isStore: isStore(workload, first), dependsOn: [], keys }] as const;
  });
  const standIns = mapValues(written.standIns ?? {}, (_, name) => ({
    nodes: replicaNames(name, 1),
    isStore: false,
    dependsOn: [],
    keys: { pods: standInLabels(name) },
  }));
  const all = [...tested, ...Object.entries(standIns)];
  const names = all.flatMap(([name, { nodes }]) => [...new Set([name, ...nodes])]);
  for (const name of names.filter((one, at) => names.indexOf(one) < at))
    report(
      problemAt(
        ["kubernetes"],
        `two workloads or replicas have the name ${name}. Rename one, or use \`roles\``,
      ),
    );
  if (all.flatMap(([, { nodes }]) => nodes).length > nodesMax)
    report(problemAt(["kubernetes"], `expected at most ${nodesMax} replicas in total`));
  return { ...withServiceRoles(written, Object.fromEntries(all), ports), entryServices };
}

function chooseWorkloads(
  written: SystemConfig,
  { workloads, report, warn }: Inventory,
): Workload[] {
  const { services = {} } = written;
  const lasting = workloads.filter(({ name, isJob }) => !(services[name]?.job ?? isJob));
  for (const { name } of lasting.filter(({ replicas }) => replicas === null))
    warn(
      problemAt(
        ["kubernetes"],
        `the DaemonSet ${name} gets no faults, because the number of its pods depends on the cluster`,
      ),
    );
  const running = lasting.filter(({ replicas }) => replicas !== null && replicas !== 0);
  const expect = (path: Path, name: string, among: readonly Workload[], what: string): void => {
    const known = among.map((one) => one.name);
    if (!known.includes(name))
      report(unexpected(path, `${what} (${known.join(", ") || "there is none"})`, name, known));
  };
  for (const name of entryPorts(written).keys())
    expect(["entry"], name, running, "{ service: NAME }, or a long-running workload");
  for (const name of Object.keys(services))
    expect(["services", name], name, workloads, "a workload of the manifests");
  for (const { name, replicas } of running)
    if (!/^\d+$/.test(String(replicas)))
      report(problemAt(["kubernetes"], `the replicas of ${name} must be a whole number`));
  return running;
}
