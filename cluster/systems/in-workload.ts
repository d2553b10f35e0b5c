import { type ModelName, models } from "../../workloads/src/models/models.ts";
import {
  isMapping,
  type Mapping,
  mappingIn,
  withoutKeys,
  type YamlSource,
} from "../../workloads/src/yaml/yaml-source.ts";
import { isIsolationLevel, optionKeys } from "./guarantees.ts";

/** A workload's `system` may have the keys of a system file. The workload's file is then read as that system file. */
export function systemInWorkload<Source extends YamlSource>(workload: Source): Source | undefined {
  const { system } = mappingIn(workload.value);
  if (!isMapping(system)) return undefined;
  const locate: YamlSource["locate"] = (finding) =>
    workload.locate({ ...finding, path: ["system", ...finding.path] });
  return { ...workload, value: system, locate };
}

/** A workload with its own operations inherits nothing that describes the former ones. */
export function withoutFormerModel(base: Mapping, own: Mapping): Mapping {
  if (!("operations" in own || "journeys" in own)) return base;
  const hasTransactions = models[[own["model"]].flat()[0] as ModelName]?.read === "txn";
  const dropped = [
    ...["model", "operations", "journeys", "check"],
    ...(hasRequest([own["operations"], own["journeys"]]) ? ["client"] : []),
    ...(own["model"] === base["model"] ? [] : [...optionKeys, "amount"]),
    ...(!own["model"] || (isIsolationLevel(base["consistency"]) && !hasTransactions)
      ? ["consistency"]
      : []),
  ];
  return withoutKeys(base, dropped);
}

function hasRequest(written: unknown): boolean {
  return Object.entries(typeof written === "object" ? (written ?? {}) : {}).some(
    ([key, part]) => ["http", "tcp", "sql", "redis"].includes(key) || hasRequest(part),
  );
}
