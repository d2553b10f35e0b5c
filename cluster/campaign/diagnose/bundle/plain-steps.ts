import { electorateName } from "porcupine-ts/internal";
import { stringify } from "yaml";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { fromStoredName } from "../../../../nemesis/stored-names.ts";
import { driverTraits } from "../../../../reports/drivers.ts";
import {
  explorationIn,
  trialFindings,
} from "../../../../reports/explanation/by-checker/trial-view.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { clauseWith } from "../../../../reports/nodes/effect-words.ts";
import { type FaultBand, faultBands } from "../../../../reports/nodes/fault-bands.ts";
import type { RunFiles } from "../../../../reports/run-files.ts";
import type { ViewModel } from "../../../../reports/view-model.ts";
import { formatMoment, plural } from "../../../../reports/wording/describe.ts";
import { withVariantName } from "../../../../reports/wording/variant.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { isStartName } from "../../../applications/explore/plan/plan-starts.ts";
import { suiteOperation } from "../../../interfaces/suite.ts";
import { isExploration } from "../failure.ts";
import { clientsIn } from "../shrink/failing-run.ts";

export type FaultSummaries = ReadonlyMap<string, { readonly summary: string }>;

const faultsMax = 20;

/** What a run did, as steps for a reader who does not know Whitewater. */
export function plainSteps(
  result: RunFiles["result"],
  workload: Mapping,
  faults: readonly string[],
): string[] {
  const { nodes, subject, driver, provenance } = result;
  const system = withVariantName(subject, result.variant);
  const { where, borrowsNodes } = driverTraits(driver);
  const { readEveryKey } = mappingIn(workload["after"]);
  const start = `${borrowsNodes ? "Connect to" : "Start"} ${plural(nodes.length, "node")} of ${system}${where} (${provenance["nodes"] ?? nodes.join(", ")}), with the configuration below.`;
  if (isExploration(workload)) return [start, ...trialSteps(result)];
  return [
    start,
    loadStep(workload),
    ...faults,
    `Stop the clients${readEveryKey === false ? "" : ", wait for the cluster to recover, and read every key"}.`,
  ];
}

function trialSteps({ checks }: RunFiles["result"]): string[] {
  const [found] = trialFindings(checks);
  if (found === undefined) return ["Send each two writes that use the same object at once."];
  const hit = found.calls?.find(({ note }) => note);
  if (found.pairs.some(isStartName))
    return [
      `During that first start, with empty data, kill ${found.field} as soon as the marked call below has taken effect.`,
      `Start ${found.field} again, and send each operation once.`,
    ];
  const read = found.differences[0]?.read;
  const pair = explorationIn(checks)?.pairs.find(({ name }) => name === found.pairs[0]);
  const how = pair?.kind === "retry" ? "as a request and its retry" : "at once";
  return [
    `Send the requests of trial ${found.trial}, which are listed below.`,
    ...(found.fault
      ? []
      : [
          pair?.roles?.includes("work")
            ? "Where the list has a worker, let it run during the other entry."
            : `Send the two marked requests ${how}.`,
        ]),
    ...(hit
      ? [
          `Use a proxy to interrupt the call \`${hit.text}\` (${hit.who}). In the trial, it ${hit.note}.`,
        ]
      : []),
    `Wait for any background work, and ${read ? `check \`${read}\`` : "check that the application still works"}.`,
    "If the result is correct, try again with fresh objects.",
  ];
}

/** Each step also has the time on the workload's clock, which starts with the load. */
export function faultSteps({ table }: RunFiles, view: ViewModel, kinds: FaultSummaries): string[] {
  const loadNs = table.size === 0 ? 0 : table.at(0).call;
  const more = view.bands.length - faultsMax;
  // A reader needs the names of the nodes to repeat a partition, and the view abbreviates them.
  const exact = faultBands(view.result.faults, view.endNs);
  const steps = view.bands.slice(0, faultsMax).map((shown, place) => {
    const band = traitsOf(shown.kind).byHand ? (exact[place] ?? shown) : shown;
    const gap = formatMoment(Math.abs(band.from - loadNs), 3);
    const side = band.from < loadNs ? "before" : "after";
    const inLoad = loadNs < 5e7 ? "" : ` (${gap} ${side} the first request)`;
    const summary = kinds.get(fromStoredName(band.kind))?.summary ?? band.kind;
    return faultStep(band, view, summary, formatMoment(band.from, 3) + inLoad);
  });
  const rest = `Inject ${plural(more, "more fault")}, which the HTML report lists.`;
  return more > 0 ? [...steps, rest] : steps;
}

function loadStep(workload: Mapping): string {
  const { operations, keys, rate, duration, groups, phases } = workload;
  const { clients, clientsMax } = clientsIn(workload);
  const added =
    clientsMax > clients ? ` Add a client whenever all are busy, up to ${clientsMax}.` : "";
  const more = `${added} A client that times out continues under a new number.`;
  if (groups !== undefined || phases !== undefined)
    return `Start ${plural(clients, "client")}, as the workload below describes.${more}`;
  const names = [...new Set(listIn(operations).map((one) => mappingIn(one)["f"]))].join(" and ");
  if (names === suiteOperation && clients === 1)
    return "Run the command under `load` in the system file again and again, with the application's address in `BASE_URL`.";
  const { count } = mappingIn(keys);
  const onKeys = typeof count === "number" ? ` on ${plural(count, "key")} at a time` : "";
  const pace = `${rate ? `, at ${rate} in total` : ""}${duration ? `, for ${duration}` : ""}`;
  return `Send ${names || "the workload's"} operations${onKeys}, from ${plural(clients, "client")}${pace}.${more}`;
}

function faultStep(band: FaultBand, { result }: ViewModel, summary: string, from: string): string {
  const { detail = {}, leads } = result.faults.find(({ id }) => id === band.id) ?? {};
  const only = band.leader ?? (band.shape === "isolate-leader" ? band.targets[0] : undefined);
  const leader =
    leads === undefined ? only : leads.length > 0 && band.targets.length === 1 && band.targets[0];
  const led = leads?.map(electorateName).filter(Boolean).join(" and ");
  const title = led ? `the leader of ${led}` : "the leader";
  const named = (node: string): string => (node === leader ? `${node} (${title})` : node);
  const targets = band.targets.map(named).join(", ");
  const to = formatMoment(band.to, 3);
  const isolated = band.touched.filter(({ isIsolated }) => isIsolated);
  const touched = isolated.length > 0 ? isolated : band.touched;
  const effects = groupBy(touched, ({ clause }) => clause)
    .map((same) => {
      const nodes = same.map(({ node }) => named(node)).join(", ");
      return `${nodes} ${same.length > 1 ? clauseWith("were", same[0]) : same[0].clause}`;
    })
    .join("; ");
  const byHand = traitsOf(band.kind).byHand?.({ targets, effects, healedAt: to }, detail);
  if (byHand !== undefined) return `At ${from}, ${byHand}`;
  const settings = Object.keys(detail).length === 0 ? "" : ` Settings: ${asYaml(detail)}.`;
  return `From ${from} to ${to}: ${summary[0]?.toLowerCase()}${summary.slice(1)}. In this run, ${effects || `it targeted ${targets}`}.${settings}`;
}

function asYaml(value: object): string {
  const options = { collectionStyle: "flow", lineWidth: 0 } as const;
  return `\`${stringify(value, options).trim()}\``;
}
