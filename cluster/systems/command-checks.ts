import { checkers } from "porcupine-ts";
import { type Path, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import type { CommandCheck, CommandChecks } from "../interfaces/command-checks.ts";
import type { Context } from "./converter.ts";
import type { CommandCheckConfig, SystemConfig } from "./system-config.ts";

/** Reports recognize these results and those of the checkers by their names, so a user's check may not have one of them. */
const runResults = "assertions availability drained exits operations restarts warm-up".split(" ");

export function isCommandCheck(entry: object): entry is CommandCheckConfig {
  return "run" in entry;
}

/** Converts `drained` and the `check` entries with `run`, which run in an application's containers. Undefined for a cluster. */
export function convertCommandChecks(
  { drained = [], check = [], load }: SystemConfig,
  context: Context,
): CommandChecks | undefined {
  const { topology, placeOf, report } = context;
  const taken = new Set([...Object.keys(checkers), ...runResults, ...(load ? ["suite"] : [])]);

  function convert(
    { name, in: service, run, expect }: CommandCheckConfig,
    path: Path,
  ): CommandCheck {
    const nodes = commandNodes(service, path, context);
    if (name !== undefined && taken.has(name))
      report(unexpected([...path, "name"], "a name that no other check has", name));
    taken.add(name ?? "");
    const output = expect === "empty" ? "" : String(expect).trim();
    return {
      name: name ?? "drained",
      place: placeOf([...path, "run"]),
      nodes,
      run,
      expect: output,
    };
  }

  const checks = {
    drained:
      "run" in drained
        ? [convert(drained, ["drained"])]
        : drained.map((one, at) => convert(one, ["drained", at])),
    invariants: check.flatMap((one, at) =>
      isCommandCheck(one) ? convert(one, ["check", at]) : [],
    ),
  };
  return topology.application && checks;
}

/** The nodes that the `in` of the command at this path names. */
export function commandNodes(
  service: string,
  path: Path,
  { topology, report }: Context,
): readonly string[] {
  const { roles = {}, application } = topology;
  const replicas = Object.values(roles)
    .flat()
    .map((node) => [node, [node]] as const);
  const targets = new Map<string, readonly string[]>([...replicas, ...Object.entries(roles)]);
  const nodes = targets.get(service) ?? [];
  if (application === undefined) {
    report({
      path,
      message: "`in` and `run` need an application: set `compose` and `entry`, without `nodes`",
    });
  } else if (nodes.length === 0) {
    const services = `a long-running service (${Object.keys(roles).join(", ")})`;
    report(unexpected([...path, "in"], services, service, targets.keys()));
  }
  return nodes;
}
