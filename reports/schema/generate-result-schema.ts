import { execaSync } from "execa";
import { projectRoot } from "../html/project-root.ts";
import type { Schema } from "./result-schema.ts";

/** Generates the schema of `result.json` from its type and doc comments. Needs the development dependencies. */
export function generateResultSchema(): Schema {
  // This configuration omits the types of Node and the DOM, which take seconds to parse.
  const source = [
    "--tsconfig=reports/schema/tsconfig.schema.json",
    "--path=reports/result.ts",
    "--type=RunResult",
  ];
  // Version 1 of the format may gain fields, so objects are open.
  const options = ["--additional-properties", "--no-top-ref", "--no-type-check", "--unstable"];
  const { stdout } = execaSync("ts-json-schema-generator", [...source, ...options], {
    cwd: projectRoot(),
    preferLocal: true,
  });
  return { title: "Whitewater run result", ...JSON.parse(stdout, withOptionalUnknowns) };
}

/** A field of type `unknown` has no constraints. It may be `undefined`, which JSON omits, so it cannot be required. */
function withOptionalUnknowns(_: string, value: Schema | null): unknown {
  if (!Array.isArray(value?.["required"])) return value;
  const properties = value["properties"] as Readonly<Record<string, Schema>>;
  const isConstrained = (name: string) =>
    Object.keys(properties[name] ?? {}).some((keyword) => keyword !== "description");
  return { ...value, required: value["required"].filter(isConstrained) };
}
