import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

const missingFile = /ENOENT|no such file|Cannot find module '[./]/i;

/**
 * What to append to the error of a program, if it lacks a file and `path` is among a run's copies. A run can only guess which
 * files a program reads.
 */
export function notStoredAdvice(path: string, error: string): string {
  const copies = /^.*\/(system|checks)(?=\/|$)/.exec(path)?.[0];
  if (copies === undefined || !missingFile.test(error)) return "";
  if (!existsSync(join(copies, "../result.json"))) return notStoredAdvice(dirname(copies), error);
  return `. The run may not have stored that file: copy it to its place in ${copies}. To include it in later runs, add its relative path to the program's command, or in a custom module write new URL("./FILE", ...). Private files are not stored`;
}
