// Tests run without `--enable-source-maps`, because it slows every import and every error. Only failures need the maps.
import { readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { transformSync } from "esbuild";
import { stripOptions } from "../typescript-hooks.mjs";

/** Translates each `FILE.ts:LINE:COLUMN` from a position in the stripped code to the position in the source. */
export function withSourceLines(text) {
  return text.replace(/([^\s():"]+\.tsx?):(\d+):(\d+)/g, (position, file, line, column) => {
    const entry = mapOf(file)?.findEntry(line - 1, column - 1);
    if (entry?.originalLine === undefined) return position;
    return `${file}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  });
}

function mapOf(file) {
  try {
    const options = { ...stripOptions(file), sourcemap: true };
    return new SourceMap(JSON.parse(transformSync(readFileSync(file, "utf8"), options).map));
  } catch {
    // The file is gone, or the failure is a syntax error in it.
    return null;
  }
}
