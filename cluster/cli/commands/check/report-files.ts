import { existsSync, mkdirSync, statSync } from "node:fs";
import { open, writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve, sep } from "node:path";
import { InputError } from "../../../interfaces/errors.ts";
import { codeOf } from "../../../run/execute/error-kind.ts";

const htmlEnding = /\.html?$/i;
const htmlStart = "<!doctype html";

const problems: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  EISDIR: "it is a folder",
  ENOENT: "its folder cannot be created",
  ENOSPC: "the disk is full",
  ENOTDIR: "part of its path is a file",
  EROFS: "the file system is read-only",
};

/**
 * The files that `--report PATH` stands for. The report of one history is PATH. For several, PATH is an index, and their
 * reports are in a folder next to it. If PATH is a folder, all files are written into it.
 */
export class ReportFiles {
  /** Null for one history. */
  readonly index: string | null;
  readonly #path: string;
  /** Null if the report is PATH itself. */
  readonly #folder: string | null;
  readonly #taken = new Set(["index"]);

  /** Throws an `InputError` if `path` cannot name a report. */
  constructor(path: string, names: readonly string[]) {
    if (path === "" || path.startsWith("-")) {
      throw new InputError(`--report takes a file name, such as report.html, got "${path}"`);
    }
    if (names.some((name) => resolve(name) === resolve(path)) && !isFolder(path)) {
      throw new InputError(`--report would overwrite the history ${path}. Choose another name.`);
    }
    const isMany = names.length > 1;
    this.#path = path;
    if (path.endsWith(sep) || isFolder(path)) {
      this.#folder = path;
      this.index = isMany ? join(path, "index.html") : null;
    } else {
      this.#folder = isMany ? `${path.replace(htmlEnding, "")}-files` : null;
      this.index = isMany ? path : null;
    }
  }

  /** A different file at each call, because many histories have the same name in different folders. */
  fileFor(name: string): string {
    if (this.#folder === null) return this.#path;
    const stem = name === "-" ? "stdin" : basename(resolve(name)).replace(/\.\w+(\.gz)?$/, "");
    let free = stem;
    for (let count = 2; this.#taken.has(free.toLowerCase()); count++) free = `${stem}-${count}`;
    this.#taken.add(free.toLowerCase());
    return join(this.#folder, `${free}.html`);
  }

  /** Creates the file's folder first. Throws an error whose message says what to do. */
  async write(file: string, render: () => Promise<string>): Promise<void> {
    try {
      makeFolders(dirname(resolve(file)));
      // `--report a.edn b.edn` is an easy mistake, and must not destroy a history.
      if (await holdsOtherData(file)) {
        throw new Error("the file exists and is not a report. Pass a name that ends in .html.");
      }
      await writeFile(file, await render());
    } catch (cause) {
      const problem = problems[codeOf(cause)];
      if (problem === undefined) throw cause;
      throw new Error(`${problem}. Pass another path to --report.`, { cause });
    }
  }
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

/** Creates one level at a time, because Node's recursive mkdir never returns below /proc. */
function makeFolders(folder: string): void {
  if (existsSync(folder)) return;
  makeFolders(dirname(folder));
  try {
    mkdirSync(folder);
  } catch (error) {
    if (codeOf(error) !== "EEXIST") throw error;
  }
}

async function holdsOtherData(file: string): Promise<boolean> {
  if (htmlEnding.test(file) || !existsSync(file) || !statSync(file).isFile()) return false;
  const handle = await open(file);
  const { buffer, bytesRead } = await handle.read().finally(() => handle.close());
  return bytesRead > 0 && buffer.toString("latin1", 0, htmlStart.length) !== htmlStart;
}
