// On Kubernetes, a stand-in (a fake outside service) gets a pod and Services, which replace the objects with its names.
import { type Diagnostic, unexpected } from "../../../workloads/src/yaml/diagnostic.ts";
import { hasLabels, type KubernetesPlan, type Manifest } from "../../interfaces/kubernetes.ts";
import { type StandIns, standInFiles } from "../../interfaces/stand-ins.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { standInProgram } from "../compose/stand-in-services.ts";
import { servicesIn, workloadsIn } from "./workloads.ts";

export function* checkStandInHosts(standIns: StandIns): Generator<Diagnostic> {
  const expected =
    "a name that a Kubernetes Service can have, without dots. Point the application to that name";
  for (const [name, { hosts = [] }] of Object.entries(standIns))
    for (const host of [name, ...hosts].filter(
      (one) => !/^[a-z]([a-z\d-]{0,61}[a-z\d])?$/.test(one),
    ))
      yield unexpected(["standIns", name, ...(host === name ? [] : ["hosts"])], expected, host);
}

/** A stand-in that replaces a workload keeps the names and the ports by which callers reach it. */
export function planStandIns(
  standIns: StandIns,
  manifests: readonly Manifest[],
): KubernetesPlan["standIns"] {
  return mapValues(standIns, (standIn, name) => {
    const { port = 80, hosts = [] } = standIn;
    const replaced = workloadsIn(manifests).find((one) => one.name === name);
    const services = new Map([name, ...hosts].map((host) => [host, [port]]));
    for (const { name: host, selector, ports } of servicesIn(manifests)) {
      const isSelected = Object.keys(selector).length > 0 && hasLabels(replaced?.labels, selector);
      if (isSelected || services.has(host))
        services.set(host, [...new Set([port, ...ports.map((one) => one.port)])]);
    }
    const entrypoint = ["node", standInFiles.program];
    const container = {
      entrypoint,
      command: null,
      user: null,
      env: {},
      ...standInProgram(standIn),
    };
    return { port, container, services: Object.fromEntries(services) };
  });
}

export function withoutReplaced(
  manifests: readonly Manifest[],
  standIns: KubernetesPlan["standIns"],
): Manifest[] {
  const hosts = Object.values(standIns).flatMap(({ services }) => Object.keys(services));
  return manifests.filter(
    (one) =>
      !workloadsIn([one]).some(({ name }) => Object.hasOwn(standIns, name)) &&
      !servicesIn([one]).some(({ name }) => hosts.includes(name)),
  );
}
