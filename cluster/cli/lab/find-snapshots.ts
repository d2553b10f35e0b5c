import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Course } from "./find-labs.ts";
import { withoutComments } from "./go-source.ts";
import type { Lab } from "./labs.ts";

/**
 * Whether the servers of a lab make snapshots: somewhere above Raft its `Snapshot` is called, with what is to be kept.
 * One that was asked to and cannot would lose data that it never promised to keep.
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
