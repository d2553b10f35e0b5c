import { resolve } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { type Diagnostic, type Path, problemAt } from "../../../workloads/src/yaml/diagnostic.ts";
import {
  type Problem,
  throwIfAny,
  WorkloadError,
} from "../../../workloads/src/yaml/workload-error.ts";
import type { YamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { KubernetesPlan, Manifest } from "../../interfaces/kubernetes.ts";
import { describeMove, moveNamespace } from "../../interfaces/manifests/move-namespace.ts";
import { type Context, Converter } from "../converter.ts";
import { checkApplication, isApplication } from "../roles/application.ts";
import { checkTopology } from "../roles/check-topology.ts";
import { withAllNodes } from "../roles/role-files.ts";
import type { KubernetesConfig, SystemConfig } from "../system-config.ts";
import type { SystemPart } from "../system-file.ts";
import { secrets } from "../system-secrets.ts";
import { type ServiceEntry, withPodRoles } from "./pod-roles.ts";
import { readManifests } from "./read-manifests.ts";
import { previewChart, previewNamespace, refuseRemoteChart, renderChart } from "./render-chart.ts";
import { checkStandInHosts, planStandIns, withoutReplaced } from "./stand-in-pods.ts";
import { withWorkloadRoles } from "./workload-roles.ts";
import { servicesIn, workloadsIn } from "./workloads.ts";

/** The manifests and the chart of a system file. */
export type Kubernetes = Pick<KubernetesPlan, "render" | "standIns"> & {
  readonly mayUseApi: boolean;
  readonly parts: readonly SystemPart[];
  readonly notes: readonly Problem[];
};

type Reading = Pick<Context, "folderOf" | "placeOf" | "variant">;

/** Reads the objects, and completes the file's roles from them. Throws a `WorkloadError`. */
export function readKubernetes(
  source: YamlSource,
  reading: Reading,
): { readonly written: SystemConfig; readonly kubernetes: Kubernetes } {
  const { file, entries } = splitEntry(source.value as SystemConfig);
  const problems = [...checkStandInHosts(file.standIns ?? {})];
  if (isApplication(file)) problems.push(...checkApplication(file));
  for (const [at, { service, path }] of entries.entries())
    if (entries.findIndex((one) => one.service === service) < at)
      problems.push(problemAt(path, `expected each Service once, got ${service} again`));
  const report = (finding: Diagnostic): number => problems.push(finding);
  const compile = new Converter({ ...reading, report, topology: { groups: [] } });
  const template = compile.value(file.kubernetes, ["secret"], ["kubernetes"]);
  throwIfAny(problems.map(source.locate));
  const { plain, chart, all, parts } = readObjects(
    () => template({ secret: secrets }) as KubernetesConfig,
    source,
    reading,
  );
  const standIns = planStandIns(file.standIns ?? {}, all);
  const kept = withoutReplaced(all, standIns);
  const notes: Problem[] = [];
  const warn = (finding: Diagnostic): number => notes.push(source.locate(finding));
  for (const text of describeMove(moveNamespace(kept, previewNamespace)))
    warn(problemAt(["kubernetes"], text));
  const inventory = { workloads: workloadsIn(kept), services: servicesIn(kept), report, warn };
  const written = (isApplication(file) ? withWorkloadRoles : withPodRoles)(
    file,
    entries,
    inventory,
  );
  throwIfAny(problems.map(source.locate));
  if (!isApplication(file)) throwIfAny([...checkTopology(written)].map(source.locate));
  const render: Kubernetes["render"] = async (namespace, apis) =>
    withoutReplaced(
      [...plain, ...(chart ? await renderChart(chart, namespace, apis) : [])],
      standIns,
    );
  return {
    written: withAllNodes(written),
    kubernetes: { render, standIns, parts, notes, mayUseApi: kept.some(suggestsApiUse) },
  };
}

/** The operators of these resources do not choose a leader. */
const accessoryGroup =
  /monitoring|metrics|grafana|cert-manager|secrets|istio|linkerd|cilium|traefik/;

/** A binding lets pods use the API server, and a custom resource has an operator that does. Only built-in groups lack a dot or end in `.k8s.io`. */
function suggestsApiUse({ object: { apiVersion, kind } }: Manifest): boolean {
  const isCustom = apiVersion.includes(".") && !apiVersion.includes(".k8s.io/");
  return kind.endsWith("RoleBinding") || (isCustom && !accessoryGroup.test(apiVersion));
}

/** Takes the Services out of `entry`, which then has only strings, as in other files. */
function splitEntry(file: SystemConfig): { file: SystemConfig; entries: ServiceEntry[] } {
  if (file.entry === undefined) return { file, entries: [] };
  const all = [file.entry].flat() as (string | ServiceEntry)[];
  const entries = all.flatMap((one, at) =>
    typeof one === "string"
      ? []
      : { ...one, path: Array.isArray(file.entry) ? ["entry", at] : ["entry"] },
  );
  const entry = entries.length === 0 ? file.entry : all.filter((one) => typeof one === "string");
  return { file: { ...file, entry }, entries };
}

function readObjects(fill: () => KubernetesConfig, source: YamlSource, { folderOf }: Reading) {
  function under<Value>(path: Path, read: () => Value): Value {
    try {
      return read();
    } catch (error) {
      throw new WorkloadError([
        source.locate(problemAt(["kubernetes", ...path], messageOf(error))),
      ]);
    }
  }
  const pathsOf = (names: string | readonly string[] = [], ...path: string[]): string[] =>
    [names].flat().map((name) => resolve(folderOf(["kubernetes", ...path]), String(name)));
  const { manifests, helm } = under([], fill);
  const read = pathsOf(manifests, "manifests").map((path, at) =>
    under(["manifests", at], () => readManifests(path)),
  );
  const plain = read.flatMap((one) => one.manifests);
  if (helm)
    under(["helm"], () => refuseRemoteChart(helm.chart, folderOf(["kubernetes", "helm", "chart"])));
  const [folder = ""] = pathsOf(helm?.chart, "helm", "chart");
  const values = pathsOf(helm?.values, "helm", "values");
  const chart = helm && { ...helm, chart: folder, values };
  const all = [...plain, ...(chart ? under(["helm"], () => previewChart(chart)) : [])];
  under([], () => requireDistinct(all));
  const ofChart = (chart ? [...values, folder] : []).map(
    (path): SystemPart => ({ path, holds: "kubernetes" }),
  );
  return { plain, chart, all, parts: [...read.flatMap(({ parts }) => parts), ...ofChart] };
}

/** An object that is defined twice would count its replicas twice, and could not be created. */
function requireDistinct(manifests: readonly Manifest[]): void {
  if (manifests.length === 0)
    throw new InputError("expected `manifests` or `helm` with at least one object");
  const places = new Map<string, string>();
  for (const {
    object: { apiVersion, kind, metadata },
    place,
  } of manifests) {
    const id = [apiVersion, kind, metadata.namespace, metadata.name].join(" ");
    if (metadata.name !== undefined && places.has(id))
      throw new InputError(
        `the ${kind} ${metadata.name} is defined twice: in ${places.get(id)} and in ${place}`,
      );
    places.set(id, place);
  }
}
