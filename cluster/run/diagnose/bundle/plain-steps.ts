import type { FaultBand } from "../../../../reports/nodes/fault-bands.ts";
import type { ViewModel } from "../../../../reports/view-model.ts";
import { formatMoment, plural } from "../../../../reports/wording/describe.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/yaml/yaml-source.ts";

const faultsMax = 20;

/** What a run did, as steps for a reader who does not know Whitewater. `summaries` describes each kind of fault. */
export function plainSteps(
  view: ViewModel,
  workload: Mapping,
  summaries: ReadonlyMap<string, string>,
): string[] {
  const { result, bands } = view;
  const { nodes, subject, driver, provenance } = result;
  const where = {
    docker: " in Docker",
    process: " as local processes",
    sim: " in Whitewater's simulator",
    running: "",
  }[driver];
  const more = bands.length - faultsMax;
  const { readEveryKey } = mappingIn(workload["after"]);
  return [
    `${driver === "running" ? "Connect to" : "Start"} ${plural(nodes.length, "node")} of ${subject}${where} (${provenance["nodes"] ?? nodes.join(", ")}), with the configuration below.`,
    loadStep(workload),
    ...bands
      .slice(0, faultsMax)
      .map((band) => faultStep(band, view, summaries.get(band.kind) ?? band.kind)),
    ...(more > 0 ? [`Inject ${plural(more, "more fault")}, which the HTML report lists.`] : []),
    `Stop the clients${readEveryKey === false ? "" : ", wait for the cluster to recover, and read every key"}.`,
  ];
}

function loadStep(workload: Mapping): string {
  const { clients, operations, keys, rate, duration, groups, phases } = workload;
  if (groups !== undefined || phases !== undefined)
    return "Start the clients that the workload below describes.";
  const names = [...new Set(listIn(operations).map((one) => mappingIn(one)["f"]))].join(" and ");
  const { count } = mappingIn(keys);
  const parts = [
    typeof count === "number" ? ` on ${plural(count, "key")} at a time` : "",
    typeof clients === "number" ? `, from ${plural(clients, "client")}` : "",
    rate === undefined ? "" : `, at ${rate} in total (add clients if all are busy)`,
    duration === undefined ? "" : `, for ${duration}`,
  ];
  return `Send ${names || "the workload's"} operations${parts.join("")}. A client that times out continues under a new number.`;
}

function faultStep(band: FaultBand, { result }: ViewModel, summary: string): string {
  const leader = band.leader ?? (band.shape === "isolate-leader" ? band.targets[0] : undefined);
  const named = (node: string): string => (node === leader ? `${node} (the leader)` : node);
  const targets = band.targets.map(named).join(", ");
  const [from, to] = [band.from, band.to].map((ns) => formatMoment(ns, 3));
  const { detail = {} } = result.faults.find(({ id }) => id === band.id) ?? {};
  const isolated = band.touched.filter(({ isIsolated }) => isIsolated);
  const touched = isolated.length > 0 ? isolated : band.touched;
  const effects = [...new Set(touched.map(({ clause }) => clause))]
    .map((clause) => {
      const nodes = touched.filter((one) => one.clause === clause).map(({ node }) => named(node));
      return `${nodes.join(", ")} ${nodes.length > 1 ? clause.replace(/^was/, "were") : clause}`;
    })
    .join("; ");
  if (band.kind === "kill")
    return `At ${from}, send ${detail["signal"] ?? "SIGKILL"} to ${targets}. Restart at ${to}.`;
  if (band.kind === "pause")
    return `At ${from}, freeze ${targets}, as with SIGSTOP. Resume at ${to}.`;
  if (band.kind === "partition")
    return `At ${from}, partition the network between the nodes: ${effects}. Clients still reach all nodes. Heal it at ${to}.`;
  const settings = Object.keys(detail).length === 0 ? "" : ` Settings: ${JSON.stringify(detail)}.`;
  return `From ${from} to ${to}: ${summary[0]?.toLowerCase()}${summary.slice(1)}. In this run, ${effects || `it targeted ${targets}`}.${settings}`;
}
