import { type Diagnostic, problemAt } from "../../workloads/src/yaml/diagnostic.ts";
import { initialVersion } from "../interfaces/versions.ts";
import type { SystemConfig } from "./system-config.ts";

/** The rules for `versions` that its schema cannot express. */
export function* checkVersions({ versions = {} }: SystemConfig): Generator<Diagnostic> {
  for (const [name, version] of Object.entries(versions)) {
    const problem = (text: string) => problemAt(["versions", name], text);
    if (name === initialVersion)
      yield problem("this name is reserved for the version that the nodes start with. Rename it");
    else if (Object.keys(version).length === 0)
      yield problem("expected at least one of image, command, user, env and files");
  }
}
