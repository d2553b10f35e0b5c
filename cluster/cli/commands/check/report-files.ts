import { existsSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { basename, dirname, join, resolve, sep } from "node:path";
import { makeFolders } from "../../../../reports/store/make-folders.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { codeOf } from "../../../run/execute/error-kind.ts";
import { readStart } from "./open-history.ts";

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
      await makeFolders(dirname(resolve(file)));
      // `--report a.edn b.edn` is an easy mistake, and must not destroy a history.
      if (holdsOtherData(file)) {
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

function holdsOtherData(file: string): boolean {
  if (htmlEnding.test(file) || !existsSync(file) || !statSync(file).isFile()) return false;
  const start = readStart(file, htmlStart.length).toString("latin1");
  return start !== "" && start !== htmlStart;
}
