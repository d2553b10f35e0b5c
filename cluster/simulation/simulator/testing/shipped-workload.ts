import { readFileSync } from "node:fs";
import { join } from "node:path";
import { loadWorkload } from "../../../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import { type FullRegistries, loadRegistries } from "../../registry/registry.ts";

export const registries: FullRegistries = await loadRegistries();

type Options = Partial<Parameters<typeof loadWorkload>[0]>;

/** Loads `workloads/NAME.yaml`, after `edit` has changed its text. */
export function loadBuiltIn(
  name: string,
  options: Options = {},
  edit = (text: string): string => text,
): Workload {
  const file = join(projectRoot, "workloads", `${name}.yaml`);
  return loadWorkload({ file, text: edit(readFileSync(file, "utf8")), registries, ...options });
}
