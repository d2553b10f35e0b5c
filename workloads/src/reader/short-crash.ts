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

/** Expands each `crash: { node, at }` to the full `crash` fault. Errors still point to the original position. */
export function expandShortCrashes(source: YamlSource): YamlSource {
  const { value } = source;
  if (!isMapping(value)) return source;
  const { faults, script } = value;
  return {
    problems: source.problems,
    value: {
      ...value,
      ...(Array.isArray(faults) && {
        faults: faults.map((entry) => withLongSteps(writeOut(entry, { for: shortCrashLasts }))),
      }),
      ...(Array.isArray(script) && { script: script.map((step) => writeOut(step, {})) }),
    },
    locate: (finding) => {
      const [list = "", at = 0, key = "", ...rest] = finding.path;
      const isShort = "crash" in mappingIn(listIn(value[list])[Number(at)]);
      const short = isShort ? shortPaths[key] : undefined;
      return source.locate(short ? { ...finding, path: [list, at, ...short, ...rest] } : finding);
    },
  };
}

function withLongSteps(entry: unknown): unknown {
  const { script } = mappingIn(entry);
  if (!Array.isArray(script)) return entry;
  return { ...mappingIn(entry), script: script.map((step) => writeOut(step, {})) };
}

function writeOut(entry: unknown, defaults: object): unknown {
  const { crash, ...others } = mappingIn(entry);
  if (!isMapping(crash)) return entry;
  const { node, at } = crash;
  return {
    fault: "crash",
    ...(node !== undefined && { nodes: node }),
    step: at,
    ...defaults,
    ...others,
  };
}
