// Merges a system file with the files that it extends, and with the chosen variant. The result is not validated yet.
import { basename, dirname, extname, resolve } from "node:path";
import type { Path } from "../../workloads/src/yaml/diagnostic.ts";
import { throwIfAny } from "../../workloads/src/yaml/workload-error.ts";
import {
  isMapping,
  type Mapping,
  mappingIn,
  parseYamlSource,
  withoutKeys,
  type YamlSource,
} from "../../workloads/src/yaml/yaml-source.ts";
import { withoutOtherLoad } from "../applications/files/suite/suite-key.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import { readText } from "../interfaces/utilities/read-text.ts";
import type { Variant } from "../interfaces/variants.ts";
import { type DataConfig, dataOf } from "./data-directory.ts";
import { systemInWorkload, withoutFormerModel } from "./in-workload.ts";
import { withoutContainers } from "./kubernetes/kubernetes-keys.ts";
import { ownNodeKeys, runningPlaces } from "./running-nodes.ts";
import type { SystemConfig } from "./system-config.ts";
import { chooseVariant } from "./variants.ts";

const extendsMax = 10;

/** Merges a file over the one that it extends. A mistake is reported where its value was written. */
export function readExtended(
  path: string,
  depth: number = extendsMax,
): YamlSource & { files: readonly string[] } {
  const whole = { ...parseYamlSource(path, readText(path)), files: [path] };
  const parsed = systemInWorkload(whole) ?? whole;
  const { extends: name } = mappingIn(parsed.value);
  if (parsed.problems.length > 0 || typeof name !== "string") return parsed;
  if (depth === 0) {
    const message = `extends: the chain is circular, or longer than ${extendsMax} files`;
    return { ...parsed, problems: [parsed.locate({ path: ["extends"], message })] };
  }
  const base = readExtended(resolve(dirname(path), name), depth - 1);
  const { extends: _, ...part } = mappingIn(parsed.value);
  const [inherited, stem] = [mappingIn(base.value), basename(path, extname(path))];
  const value =
    parsed === whole
      ? inherit(inherited, { system: stem, ...part })
      : inherit(withoutFormerModel(inherited, part), {
          system: [inherited["system"] ?? [], stem].flat().join("-"),
          ...part,
        });
  return {
    value,
    problems: base.problems,
    files: [path, ...base.files],
    locate: (finding) => (has(part, finding.path) ? parsed : base).locate(finding),
  };
}

/** Merges the chosen values over the file, as if each were a file that extends it. */
export function readVariant(path: string, asked: Variant) {
  const whole = readExtended(path);
  throwIfAny(whole.problems);
  const chosen = chooseVariant(whole, asked);
  if (chosen === null) return { source: whole, chosen };
  let value = mappingIn(whole.value);
  for (const { keys } of chosen.parts) value = inherit(value, keys);
  const locate: YamlSource["locate"] = (finding) => {
    const part = chosen.parts.findLast(({ keys }) => has(keys, finding.path));
    return whole.locate({ ...finding, path: part?.placeOf(finding.path) ?? finding.path });
  };
  return { source: { ...whole, value: { ...value, variants: chosen.narrowed }, locate }, chosen };
}

function inherit(base: Mapping, own: Mapping): Mapping {
  const kept = withoutContainers(withoutOtherLoad(base, own), own);
  const merged = mappingIn(overlay(withoutReplaced(kept, own), own));
  // An existing cluster may extend the file of a system that Whitewater starts.
  if (runningPlaces(merged as SystemConfig) !== null) {
    // It can have zones, but the inherited ones describe other nodes.
    const dropped = [...ownNodeKeys, "zones"].filter((key) => !(key in own));
    return withoutKeys(merged, dropped);
  }
  // `data: /path` is short for `data: { path: /path }`, so one form keeps the other part of the other form.
  const forms = [base["data"], own["data"]];
  if (!forms.some(isMapping) || !forms.some((form) => typeof form === "string")) return merged;
  const [under, over] = forms.map((form) => dataOf(form as DataConfig));
  return { ...merged, data: overlay(under, over) };
}

/** A probe or a leader's label replaces the inherited one, which may be of another kind. Roles replace the inherited `nodes` and `needs`. */
function withoutReplaced(base: Mapping, own: Mapping): Mapping {
  const hasLabel = [base, own].some(({ leader }) => "label" in mappingIn(leader));
  const kept = {
    ...base,
    ...("ready" in own && { ready: false }),
    ...("leader" in own && hasLabel && { leader: false }),
  };
  if (!("roles" in own)) return kept;
  const { roles, ...others } = withoutKeys(kept, ["nodes", "needs", "spares"]);
  const ownRoles = mappingIn(own["roles"]);
  const keptOf = (role: unknown, name: string) =>
    withoutReplaced(mappingIn(role), mappingIn(ownRoles[name]));
  return { ...others, roles: mapValues(mappingIn(roles), keptOf) };
}

/** Mappings are merged key by key. Everything else is replaced. */
function overlay(under: unknown, over: unknown): unknown {
  if (!isMapping(under) || !isMapping(over)) return over;
  const changed = Object.entries(over).map(([key, value]) => [key, overlay(under[key], value)]);
  return { ...under, ...Object.fromEntries(changed) };
}

/** Whether a file sets the value at this path. */
export function has(value: unknown, [step, ...rest]: Path): boolean {
  if (step === undefined) return true;
  // The short form of `data`.
  if (step === "path" && typeof value === "string") return true;
  const inside = typeof value === "object" && value !== null ? (value as Mapping)[step] : undefined;
  return inside !== undefined && has(inside, rest);
}
