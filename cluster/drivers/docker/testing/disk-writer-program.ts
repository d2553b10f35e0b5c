import { constants, existsSync, readFileSync } from "node:fs";
import { open, rename, rm, writeFile } from "node:fs/promises";
import type { NodeProgram } from "../../../interfaces/program.ts";

const data = "/whitewater/node/data";
const recordBytes = 1500;
const preallocatedBytes = 8 * 2 ** 20;

/** Records span sectors and pages, and each has a content of its own. */
function record(index: number): Buffer {
  return Buffer.alloc(recordBytes, `${index},`);
}

/** The number of whole records at the start of a file. */
function countRecords(name: string): number {
  const bytes = existsSync(`${data}/${name}`) ? readFileSync(`${data}/${name}`) : Buffer.alloc(0);
  if (name === "rename") return Number(bytes.toString());
  const isWhole = (at: number) =>
    record(at).equals(bytes.subarray(at * recordBytes, (at + 1) * recordBytes));
  let count = 0;
  while (isWhole(count)) count += 1;
  return count;
}

async function syncFile(path: string): Promise<void> {
  const file = await open(path, "r");
  await file.sync().finally(() => file.close());
}

async function writeRecord(name: string, index: number): Promise<void> {
  const path = `${data}/${name}`;
  if (name === "rename") {
    await writeFile(`${path}.next`, String(index + 1));
    await syncFile(`${path}.next`);
    await rename(`${path}.next`, path);
    return syncFile(data);
  }
  const flags = constants.O_WRONLY | (name === "dsync" ? constants.O_DSYNC : 0);
  const file = await open(path, flags);
  try {
    await file.write(record(index), 0, recordBytes, index * recordBytes);
    if (name === "append") await file.sync();
    if (name === "overwrite") await file.datasync();
  } finally {
    await file.close();
  }
}

/** Creates or deletes a file that only takes up space. Returns its size. */
async function setBallast(isWanted: boolean): Promise<number> {
  const [path, bytes] = [`${data}/ballast`, isWanted ? 2 ** 20 : 0];
  await (isWanted ? writeFile(path, Buffer.alloc(bytes)) : rm(path));
  await syncFile(isWanted ? path : data);
  return bytes;
}

async function createFiles(): Promise<void> {
  if (existsSync(`${data}/created`)) return;
  for (const name of [
    "append",
    "dsync",
    "overwrite",
    "unsynced",
    "unsynced-overwrite",
    "created",
  ]) {
    await writeFile(
      `${data}/${name}`,
      Buffer.alloc(name.endsWith("overwrite") ? preallocatedBytes : 0),
    );
    await syncFile(`${data}/${name}`);
  }
  await syncFile(data);
}

/**
 * `/write/NAME` adds a record to a file, and responds with the number of records. `/count/NAME` reads that number from the
 * file. The name selects how the record is synced: `append`, `overwrite`, `dsync` or `rename`. Other records are not synced.
 */
export const program: NodeProgram<null> = {
  rules: null,
  start(env) {
    const created = createFiles();
    const counts = new Map<string, number>();
    async function handle(path: string): Promise<number> {
      await created;
      const [, action, name = ""] = path.split("/");
      if (action === "exit") env.fatal("told to end");
      if (action === "ballast") return setBallast(name === "add");
      if (action !== "write") return countRecords(name || "append");
      const index = counts.get(name) ?? countRecords(name);
      await writeRecord(name, index);
      counts.set(name, index + 1);
      return index + 1;
    }
    env.server.serve(({ path }, respond) => {
      handle(path).then(
        (count) => respond({ status: 200, body: count }),
        ({ code }: NodeJS.ErrnoException) => respond({ status: 500, body: code ?? "" }),
      );
    });
  },
};
