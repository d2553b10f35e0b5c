import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Course } from "./find-labs.ts";
import { withoutComments } from "./go-source.ts";
import type { Lab } from "./labs.ts";

/**
 * Whether a lab's servers take snapshots, that is, whether code above Raft calls `Snapshot` with arguments. A server that is
 * required to take snapshots and cannot would lose data that it never promised to keep.
 */
export async function findSnapshots({ folder }: Course, { name, hidden }: Lab): Promise<boolean> {
  for (const file of await readdir(join(folder, name), { recursive: true })) {
    if (!file.endsWith(".go") || file.endsWith("_test.go") || hidden.includes(`${name}/${file}`)) {
      continue;
    }
    const code = withoutComments(await readFile(join(folder, name, file), "utf8"));
    if (/\.Snapshot\(\s*[^\s)]/.test(code)) return true;
  }
  return false;
}
