import { statSync } from "node:fs";
import { basename, dirname, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { readExtended } from "../../systems/merge-files.ts";
import { isLocalApplication } from "../files/local/local-keys.ts";
import { type InferredOperations, stepsToExplore, withOperations } from "./application-template.ts";
import type { Template } from "./template.ts";

/** Whether the file says how to start an application on this machine. */
export function isLocalFile(file: string): boolean {
  return (
    statSync(file, { throwIfNoEntry: false })?.isFile() === true &&
    isLocalApplication(mappingIn(readExtended(file).value))
  );
}

/** The system file that adds requests to such a file. */
export function localTemplate(base: string, inferred?: InferredOperations): Template {
  const folder = basename(dirname(resolve(base))).toLowerCase();
  const { system = folder.match(/[a-z][a-z0-9]*/g)?.join("-") ?? "app" } = mappingIn(
    readExtended(base).value,
  );
  return {
    sources: ["cluster/cli/templates/application.yaml"],
    file: "system.yaml",
    fill: (examples, file) =>
      stringify({ system, extends: relative(dirname(file), base) }) +
      withOperations(examples, [], inferred),
    next: (file) => stepsToExplore(file, inferred),
  };
}
