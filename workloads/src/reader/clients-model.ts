import { isPath } from "../custom-check.ts";
import { customModel } from "../workload-model.ts";
import { isMapping, listIn, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";
import { operationsIn } from "./operation-lists.ts";
import type { Registries } from "./registries.ts";

/**
 * Separates a model file from the clients' model. A file at the top becomes a `linearizable` check. If the workload names
 * no built-in model, the clients get the system's only model or, with custom checks, its first that has all of their operations.
 */
export function withClientsModel(source: YamlSource, { systems }: Registries): YamlSource {
  const { model, check: listed = [], ...others } = mappingIn(source.value);
  if (!isMapping(source.value) || !Array.isArray(listed)) return source;
  if (model !== undefined && !isPath(model)) return source;
  const isImplied = isPath(model) && !listed.some((one) => mappingIn(one)["model"] === model);
  const check = isImplied ? [...listed, { checker: "linearizable", model }] : listed;
  const supported = Object.entries(systems.get(others["system"] as string)?.models ?? {});
  const isOnlyModel = supported.length === 1 && "check" in mappingIn(source.value);
  if (!check.some(isCustom) && !isOnlyModel) return source;
  const used = operationsIn(source.value).map(({ operation }) => operation["f"] as string);
  const fitting = supported.find(([, functions]) => used.every((f) => functions.includes(f)));
  const [name = customModel] = fitting ?? supported[0] ?? [];
  const isNeeded = name !== customModel && findModel(check) < 0;
  return {
    problems: source.problems,
    value: { ...others, ...(isNeeded && { model: name }), check },
    locate: (finding) => {
      const isMoved = isImplied && finding.path[0] === "check" && finding.path[1] === listed.length;
      if (!isMoved) return source.locate(finding);
      const message = finding.message.replace(/^check\[\d+\]\./, "");
      return source.locate({ path: ["model"], message });
    },
  };
}

/** The position of the first check that has a built-in model, or -1. */
export function findModel(check: unknown): number {
  return listIn(check)
    .map(mappingIn)
    .findIndex(({ model }) => typeof model === "string" && !isPath(model));
}

export function isCustom(check: unknown): boolean {
  const { checker, model, program, rule } = mappingIn(check);
  return isPath(checker) || isPath(model) || (program ?? rule) !== undefined;
}
