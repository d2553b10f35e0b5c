import { rename, rm, writeFile } from "node:fs/promises";

/** Writes a file atomically, so that a reader sees either the old or the new content. */
export async function writeWhole(file: string, text: string): Promise<void> {
  const part = `${file}.part`;
  try {
    await writeFile(part, text);
    await rename(part, file);
  } catch (error) {
    // On a full disk, the partial file would take up the remaining space.
    await rm(part, { force: true });
    throw error;
  }
}
