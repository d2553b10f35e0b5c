import type { Diagnostic } from "../../workloads/src/yaml/diagnostic.ts";
import { type KeySchemas, key, mapping, type Schema } from "../../workloads/src/yaml/schema.ts";
import { initialVersion } from "../interfaces/versions.ts";
import type { SystemConfig } from "./system-config.ts";

const descriptions = {
  image:
    "The version's image, in the same forms as the top-level `image`. Default: the initial image.",
  command: "The version's command. Default: the initial command.",
  user: "The user that the version runs as. Default: the initial user.",
  env: "Environment variables that are added to the initial ones, or replace them.",
  files: "Files that are added to the initial ones, or replace them.",
};

/** `software` has the schemas of the top-level keys. */
export function versionsSchema(software: KeySchemas): Schema {
  const keys = Object.entries(descriptions).map(([name, text]) => [
    name,
    key(software[name] ?? {}, text),
  ]);
  return {
    title: "a mapping of versions by name",
    type: "object",
    minProperties: 1,
    // A name that starts with a digit could be read as a number or a duration in a schedule.
    propertyNames: {
      title: "a name that starts with a lowercase letter, such as next or v3.6",
      pattern: "^[a-z][a-z0-9]*([.-][a-z0-9]+)*$",
    },
    additionalProperties: mapping(
      "a mapping with image, command, user, env or files",
      Object.fromEntries(keys),
    ),
  };
}

/** The rules for `versions` that its schema cannot express. */
export function* checkVersions({ versions = {} }: SystemConfig): Generator<Diagnostic> {
  for (const [name, version] of Object.entries(versions)) {
    const problem = (text: string): Diagnostic => ({
      path: ["versions", name],
      message: `versions.${name}: ${text}`,
      at: "key",
    });
    if (name === initialVersion)
      yield problem("this name is reserved for the version that the nodes boot with. Rename it");
    else if (Object.keys(version).length === 0)
      yield problem("expected at least one of image, command, user, env and files");
  }
}
