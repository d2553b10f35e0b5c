import { checkers } from "porcupine-ts";
import { type Path, unexpected } from "../../workloads/src/yaml/diagnostic.ts";
import { key, mapping, type Schema, when } from "../../workloads/src/yaml/schema.ts";
import type { CommandCheck, CommandChecks } from "../interfaces/command-checks.ts";
import type { Context } from "./converter.ts";
import type { CommandCheckConfig, SystemConfig } from "./system-config.ts";

const keys = {
  in: key(
    { title: "a service", type: "string" },
    "The service in whose containers the command runs, or one of its replicas.",
  ),
  run: key(
    {
      title: "a command, or a list of a program and its arguments",
      type: ["string", "array"],
      pattern: "\\S",
      minItems: 1,
      items: { type: "string" },
    },
    "A script for `sh`. A list runs without a shell.",
  ),
  expect: key(
    { title: "the output as a string, or empty", type: ["string", "integer"] },
    "The standard output without surrounding white space, or `empty`.",
  ),
};
export const runKey: ReturnType<typeof key> = keys.run;
const name = key(
  { title: "a name on one line", type: "string", pattern: "^\\S.{0,99}$" },
  "The name of the check's result.",
);
const command = mapping("a mapping with in, run and expect", keys, ...Object.keys(keys));

/** Reports recognize these results, and those of the checkers, by their names. */
const runResults = "assertions availability drained exits operations restarts warm-up".split(" ");

export const drainedSchema: Schema = when({ type: "array" }, { items: command }, command);
export const invariantSchema: Schema = when(
  { anyOf: Object.keys(keys).map((one) => ({ required: [one] })) },
  mapping("a check", { name, ...keys }, "name", ...Object.keys(keys)),
);

export function isCommandCheck(entry: object): entry is CommandCheckConfig {
  return "run" in entry;
}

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
    drained: isCommandCheck(drained)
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
