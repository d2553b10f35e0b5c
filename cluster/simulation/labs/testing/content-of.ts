import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

/** Every file and folder below this one, with mode, time and a hash of its content. */
export function contentOf(folder: string): readonly string[] {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  return ["", ...names].map((name) => {
    const stats = statSync(join(folder, name));
    const bytes = stats.isDirectory() ? "" : readFileSync(join(folder, name));
    return `${name} ${stats.mode} ${stats.mtimeMs} ${createHash("sha256").update(bytes).digest("hex")}`;
  });
}
