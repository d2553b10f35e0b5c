import { relative, sep } from "node:path";
import { programFiles } from "../archive/program-files.ts";
import type { SystemFile } from "../system-file.ts";

/** The program's files that a container with only its folder would lack, as paths that start with `../`. */
export function filesOutside(program: SystemFile["programs"][number]): string[] {
  return programFiles(program)
    .map((file) => relative(program.folder, file).replaceAll(sep, "/"))
    .filter((path) => path.startsWith("../"));
}
