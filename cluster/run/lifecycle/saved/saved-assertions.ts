import { readdir, readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { assertionFolder } from "../../../interfaces/assertions.ts";
import type { SourcedRecord } from "../../verdict/checks/check-assertions.ts";

/**
 * What the system's own assertions (Antithesis SDK) reported, as the driver saved it. If that is unreadable, one record says so.
 */
export function readAssertions(runDir: string): Promise<SourcedRecord[]> {
  return readRecords(runDir).catch((error: unknown) => [
    { source: "the system", mono: 0, kind: "lost", message: messageOf(error) },
  ]);
}

async function readRecords(runDir: string): Promise<SourcedRecord[]> {
  const folder = join(runDir, assertionFolder);
  const files = (await readdir(folder)).map(async (name): Promise<SourcedRecord[]> => {
    const text = (await readFile(join(folder, name), "utf8")).trim();
    if (name.endsWith(".error"))
      return [{ source: "the system", mono: 0, kind: "lost", message: text }];
    const source = basename(name, ".jsonl");
    return text.split("\n").map((line) => ({ ...JSON.parse(line), source }));
  });
  return (await Promise.all(files)).flat();
}
