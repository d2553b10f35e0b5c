import { homedir } from "node:os";
import { join } from "node:path";

/** Redirects the command's cache from the user's to this folder. Go's existing build cache is still used. */
export function useOwnCache(folder: string): void {
  const caches = process.env["XDG_CACHE_HOME"] ?? join(homedir(), ".cache");
  process.env["GOCACHE"] ??= join(caches, "go-build");
  process.env["XDG_CACHE_HOME"] = folder;
}
