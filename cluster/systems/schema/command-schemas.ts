import { key, mapping, matching, when } from "../../../workloads/src/yaml/schema.ts";

export const commandKeys = {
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

export const runKey = commandKeys.run;

const name = key(matching("a name on one line", "^\\S.{0,99}$"), "The name of the check's result.");

const command = mapping("a mapping with in, run and expect", commandKeys, "in", "run", "expect");

export const drainedSchema = when({ type: "array" }, { type: "array", items: command }, command);

export const invariantSchema = when(
  { anyOf: Object.keys(commandKeys).map((one) => ({ required: [one] })) },
  mapping("a check", { name, ...commandKeys }, "name", ...Object.keys(commandKeys)),
);
