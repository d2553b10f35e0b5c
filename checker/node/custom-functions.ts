import { readSync } from "node:fs";
import { versionedFunctions } from "../checkers/evidence/versions.ts";
import type { Checker } from "../contracts/checker.ts";
import type { FunctionMap } from "../history/mapped-sink.ts";
import { parseHeader } from "../history/op-codec.ts";

const headerBytesMax = 2 ** 16;

/** Ignores the custom operations that a history's header lists and that a built-in checker does not know. */
export function skippedFunctions(fd: number, { functions, options }: Checker): FunctionMap {
  const known = "model" in options ? versionedFunctions : functions;
  if (known === undefined) return new Map();
  try {
    const start = Buffer.alloc(headerBytesMax);
    const [line = ""] = start.toString("utf8", 0, readSync(fd, start, { position: 0 })).split("\n");
    const { customOperations = [] } = parseHeader(line);
    return new Map(customOperations.filter((f) => !known.includes(f)).map((f) => [f, null]));
  } catch {
    // The file has another format, or the reader will report what is wrong with it.
    return new Map();
  }
}
