import { accessSync, closeSync, constants, openSync, readSync, statSync } from "node:fs";
import { basename, delimiter, resolve } from "node:path";
import { InputError } from "../../../interfaces/errors.ts";

/** The first line decides before the extension, because a script may be for Deno or Bun. */
export function isForNode(file: string): boolean {
  if (!statSync(file).isFile()) return false;
  const interpreter = interpreterOf(file);
  if (interpreter === undefined) return /\.[cm]?[jt]s$/.test(file);
  return /^(node|nodejs|npx|tsx|ts-node.*)$/.test(basename(interpreter));
}

/** A program that cannot start on this machine must not look like one that crashed. */
export function assertExecutable(file: string): void {
  if (!statSync(file).isFile()) {
    throw new InputError(
      `${file} is neither a file nor a Go package. Name the program's main file.`,
    );
  }
  if (!canExecute(file)) {
    throw new InputError(`${file} is not executable. Make it executable with \`chmod +x\`.`);
  }
  const interpreter = interpreterOf(file);
  if (interpreter === undefined) {
    // Every binary format has a zero in its header.
    if (headOf(file).includes("\0")) return;
    throw new InputError(
      `${file} names no interpreter. Add a first line such as \`#!/usr/bin/env python3\`.`,
    );
  }
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  if (folders.some((folder) => canExecute(resolve(folder, interpreter)))) return;
  throw new InputError(
    `${file} needs ${interpreter}, which is not installed. Install it, or change the file's first line.`,
  );
}

function interpreterOf(file: string): string | undefined {
  const words = /^#!\s*(.*)/.exec(headOf(file))?.[1]?.split(/\s+/);
  return words?.find((word) => basename(word) !== "env" && !/^-|=/.test(word));
}

function headOf(file: string): string {
  const head = Buffer.alloc(256);
  const descriptor = openSync(file, "r");
  try {
    return head.toString("utf8", 0, readSync(descriptor, head));
  } finally {
    closeSync(descriptor);
  }
}

function canExecute(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
