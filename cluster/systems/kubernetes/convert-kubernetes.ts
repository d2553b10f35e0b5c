import { problemAt } from "../../../workloads/src/yaml/diagnostic.ts";
import type { ContainerPlan } from "../../interfaces/container.ts";
import type { KubernetesPlan, PodRole } from "../../interfaces/kubernetes.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { Context } from "../converter.ts";
import { dataOf } from "../data-directory.ts";
import { entryServicesOf } from "../roles/convert-topology.ts";
import { roleFiles } from "../roles/role-files.ts";
import type { SystemConfig } from "../system-config.ts";
import type { Kubernetes } from "./read-kubernetes.ts";
import { labelsIn } from "./workloads.ts";

/** `commands` has the file's scripts, which are compiled in the same way as for containers. */
export function convertKubernetes(
  written: SystemConfig,
  { render, standIns, mayUseApi }: Kubernetes,
  commands: ContainerPlan,
  { placeOf, report }: Context,
): KubernetesPlan {
  const { setup, orders = {}, version, ofRole } = commands;
  const roles = roleFiles(written).map(({ name, nodes, own, merged, pathOf }): PodRole => {
    const { label } = (merged.port > 0 && (own.leader ?? written.leader)) || {};
    const { path = null } = dataOf(merged.data);
    if (path?.includes("${"))
      report(problemAt(pathOf(["data"]), "with `kubernetes`, the path cannot have expressions"));
    return {
      name,
      place: placeOf(written.application ? ["kubernetes"] : ["roles", name]),
      nodes,
      pods: labelsIn(own.pods),
      container: own.container ?? null,
      port: merged.port,
      setup: (place) => ofRole?.[place.node]?.setup(place) ?? [],
      data: own.data === false ? false : path,
      leaderLabels: label ? labelsIn(label) : null,
    };
  });
  const services = mapValues(entryServicesOf(written), ({ service, port, path }) => ({
    name: service,
    port,
    place: placeOf(path),
  }));
  const isRestarted = commands.isRestarted || Boolean(written.application);
  return {
    kind: "kubernetes",
    render,
    roles,
    services,
    standIns,
    setup,
    orders,
    version,
    mayUseApi,
    isRestarted,
  };
}
