import { appendFile, mkdir, readdir, readFile, rm, stat } from "node:fs/promises";
import { dirname, join } from "node:path";

/** Moves the files of a later boot to the end of the run's files. Never throws. */
export async function appendFiles(folder: string, runDir: string, boot: number): Promise<void> {
  try {
    for (const name of await readdir(folder, { recursive: true })) {
      const [from, to] = [join(folder, name), join(runDir, name)];
      if (!(await stat(from)).isFile()) continue;
      await mkdir(dirname(to), { recursive: true });
      if (name.endsWith(".log"))
        await appendFile(to, `[whitewater] Start ${boot} of the system begins here.\n`);
      await appendFile(to, await readFile(from));
    }
    await rm(folder, { recursive: true });
  } catch {
    // The boot saved nothing, or the disk is full. The folder then stays as it is.
  }
}
