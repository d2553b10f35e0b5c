import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";

/** Reads the workloads or schedules in a folder, by name without `.yaml`. A campaign can refer to these names. */
export function readWorkloads(folder: string): Map<string, string> {
  const files = readdirSync(folder).filter((file) => file.endsWith(".yaml"));
  return new Map(
    files.sort().map((file) => [basename(file, ".yaml"), readFileSync(join(folder, file), "utf8")]),
  );
}
