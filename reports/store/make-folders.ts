import { existsSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { hasCode } from "../errors.ts";

/** Creates one level at a time, because Node's recursive mkdir never returns below /proc. */
export async function makeFolders(folder: string): Promise<void> {
  if (existsSync(folder)) return;
  await makeFolders(dirname(folder));
  await mkdir(folder).catch((error: unknown) => {
    // Another process created it first. Reading it later shows whether it is a folder.
    if (!hasCode(error, "EEXIST")) throw error;
  });
}
