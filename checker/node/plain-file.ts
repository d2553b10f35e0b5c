import { createReadStream, createWriteStream, readSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { HistoryError } from "../base/errors.ts";
import { withFile } from "./read-operations.ts";
import { refuseSpecial } from "./refuse-file.ts";

/** Calls `use` with the file, or with a temporary decompressed copy of a gzip file. Throws `HistoryError` for a corrupt one. */
export async function withPlainFile<Result>(
  file: string,
  use: (plain: string) => Promise<Result>,
): Promise<Result> {
  refuseSpecial(file);
  const start = new Uint8Array(2);
  withFile(file, (fd) => readSync(fd, start));
  if (start[0] !== 0x1f || start[1] !== 0x8b) return await use(file);
  const folder = await mkdtemp(join(tmpdir(), "porcupine-"));
  try {
    const plain = join(folder, "history");
    await pipeline(createReadStream(file), createGunzip(), createWriteStream(plain)).catch(
      (cause: NodeJS.ErrnoException) => {
        if (cause.code?.startsWith("Z_") !== true) throw cause;
        const message = `cannot decompress ${file}: the gzip file is truncated or corrupt`;
        throw new HistoryError(message, {}, { cause });
      },
    );
    return await use(plain);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
