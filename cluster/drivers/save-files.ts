import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { NodeFile } from "../interfaces/node-launch.ts";
import { redactText } from "../interfaces/secrets/guess-secrets.ts";
import { hideSecretBytes } from "../interfaces/secrets/secrets.ts";
import { clipLog, logBytesMax } from "../interfaces/utilities/clip-log.ts";
import type { RealNode } from "./real-node.ts";

/** A node, or a container next to the nodes. */
export type FileSource = Pick<RealNode, "read">;

const traceBytesMax = 32 * 2 ** 20;

/** Writes the end of each source's `logs/NAME.log`, `trace/NAME.jsonl` and `messages/NAME.jsonl`. Never throws. */
export async function saveFiles(
  runDir: string,
  sources: ReadonlyMap<string, FileSource>,
): Promise<void> {
  await Promise.all(
    [...sources].map(async ([name, source]) => {
      const traces = async (...files: NodeFile[]): Promise<Buffer | null> => {
        const ends = await Promise.all(files.map((file) => source.read(file, traceBytesMax)));
        // A third-party store does not record these files.
        return ends.some(({ length }) => length > 0) ? Buffer.concat(ends) : null;
      };
      await save(join(runDir, "logs", `${name}.log`), () => readLog(source));
      await save(join(runDir, "trace", `${name}.jsonl`), () => traces("trace"));
      await save(join(runDir, "messages", `${name}.jsonl`), () =>
        traces("olderMessages", "messages"),
      );
    }),
  );
}

async function readLog(source: FileSource): Promise<Buffer> {
  // Reading more than is kept shows whether anything is left out.
  const known = hideSecretBytes(await source.read("log", 2 * logBytesMax));
  // Latin-1 keeps the bytes of any encoding.
  return clipLog(Buffer.from(redactText(known.toString("latin1")), "latin1"));
}

async function save(path: string, read: () => Promise<Buffer | null>): Promise<void> {
  const write = async (to: string, content: Buffer | string): Promise<void> => {
    await mkdir(dirname(to), { recursive: true });
    await writeFile(to, content);
  };
  try {
    const bytes = await read();
    if (bytes !== null) await write(path, bytes);
  } catch (error) {
    // An unreadable log must not hide the run's findings, so the error is saved in its place.
    await write(`${path}.error`, `${String(error)}\n`).catch(() => {});
  }
}
