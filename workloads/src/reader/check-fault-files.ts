import { readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { parse } from "acorn";
import { messageOf } from "porcupine-ts/internal";
import { faultFilesIn } from "../fault-files.ts";
import type { YamlSource } from "../yaml/yaml-source.ts";
import { typeOf } from "./check-entries.ts";

/** Resolves a path against the file that has this schedule. */
export function besideSchedule({ locate }: YamlSource, path: string): string {
  return resolve(dirname(locate({ path: [], message: "" }).file), path);
}

/** Checks the modules of custom faults in the schedules of one run, without executing them. */
export function checkFaultFiles(schedules: readonly YamlSource[]): YamlSource["problems"] {
  const byName = new Map<string, string>();
  return schedules.flatMap((schedule) =>
    faultFilesIn(schedule.value).flatMap(({ file: written, path }) => {
      const file = besideSchedule(schedule, written);
      const first = byName.get(basename(file)) ?? file;
      byName.set(basename(file), first);
      const problem =
        first === file
          ? problemOf(file)
          : `a fault is named after its file, and ${first} has the same name. Rename one of them`;
      return problem === null ? [] : schedule.locate({ path, message: `fault: ${problem}` });
    }),
  );
}

function problemOf(file: string): string | null {
  if (!/\.[cm]?[jt]s$/.test(file))
    return `expected a JavaScript module such as ./my-fault.mjs, got ${basename(file)}`;
  if (typeOf(file) !== "file")
    return `cannot find the file ${file}. Paths are relative to this file`;
  const code = readFileSync(file, "utf8");
  const isCommonJs =
    !/^(import|export)\s/m.test(code) && /\bmodule\.exports\b|\bexports\.\w/.test(code);
  try {
    // The parser does not know TypeScript.
    if (file.endsWith("js"))
      parse(code, { ecmaVersion: "latest", sourceType: isCommonJs ? "commonjs" : "module" });
  } catch (error) {
    return `${basename(file)} has a syntax error: ${messageOf(error)}`;
  }
  // Only loading can show what these forms export, and a run does that before it boots.
  if (isCommonJs || /\bexport\s*\*/.test(code)) return null;
  const exporting = "\\bexport\\b\\s*((async|function|const|let|var)\\s+)*(\\{[^}]*)?";
  const missing = ["inject", "verify", "heal"].find(
    (name) => !new RegExp(`${exporting}\\b${name}\\b`).test(code),
  );
  return missing === undefined
    ? null
    : `${basename(file)} does not export ${missing}. Add \`export async function ${missing}({ nodes, exec })\``;
}
