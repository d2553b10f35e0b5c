import { storedFaultName } from "../../../cluster/interfaces/aliases.ts";
import type { Path } from "../yaml/diagnostic.ts";
import { isMapping, listIn, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";

/** The names of the fault's keys in the short form. */
const shortPaths: Readonly<Record<string, Path>> = {
  fault: ["crash"],
  nodes: ["crash", "node"],
  step: ["crash", "at"],
};

/** Long enough for another node to take over. */
export const shortCrashLasts = "3s";

/**
 * Expands each `crash: { node, at }` to the full `crash` fault, and gives each fault its stored name. Errors still point to
 * the original position.
 */
export function inStoredForm(source: YamlSource): YamlSource {
  const { value } = source;
  if (!isMapping(value)) return source;
  const { faults, script } = value;
  return {
    problems: source.problems,
    value: {
      ...value,
      ...(Array.isArray(faults) && {
        faults: faults.map((entry) =>
          withStoredSteps(writeOut(entry, { for: shortCrashLasts }), entry),
        ),
      }),
      ...(Array.isArray(script) && {
        script: script.map((step) => writeOut(withStoredId(step, script), {})),
      }),
    },
    locate: (finding) => {
      const [list = "", at = 0, key = "", ...rest] = finding.path;
      const isShort = "crash" in mappingIn(listIn(value[list])[Number(at)]);
      const short = isShort ? shortPaths[key] : undefined;
      return source.locate(short ? { ...finding, path: [list, at, ...short, ...rest] } : finding);
    },
  };
}

/** The steps of an entry can heal its fault by the name in `written`. */
function withStoredSteps(entry: unknown, written: unknown): unknown {
  const { script } = mappingIn(entry);
  if (!Array.isArray(script)) return entry;
  const steps = script.map((step) => writeOut(withStoredId(step, [written, ...script]), {}));
  return { ...mappingIn(entry), script: steps };
}

/** A step without an `id` is healed by the name of its fault. */
function withStoredId(step: unknown, script: readonly unknown[]): unknown {
  if (!isMapping(step) || !("heal" in step)) return step;
  const named = script.map(mappingIn).filter(({ fault, id = fault }) => id === step["heal"]);
  const isDefault = named.length > 0 && named.every(({ id }) => id === undefined);
  return isDefault ? { ...step, heal: storedFaultName(step["heal"]) } : step;
}

function writeOut(entry: unknown, defaults: object): unknown {
  const { crash, ...others } = mappingIn(entry);
  if (!isMapping(crash))
    return "fault" in others ? { ...others, fault: storedFaultName(others["fault"]) } : entry;
  const { node, at } = crash;
  return {
    fault: "crash",
    ...(node !== undefined && { nodes: node }),
    step: at,
    ...defaults,
    ...others,
  };
}
