import { existsSync, readFileSync } from "node:fs";
import { extname, join } from "node:path";
import { fileURLToPath } from "node:url";

/** The project's root folder. YAML files are read from here even when the code runs from `dist/`. */
export const projectRoot: string = findProjectRoot(fileURLToPath(new URL(".", import.meta.url)));

/** The package version, which is part of the identity of a simulated run. */
export const projectVersion: string = JSON.parse(
  readFileSync(join(projectRoot, "package.json"), "utf8"),
).version;

function findProjectRoot(from: string): string {
  let folder = from;
  while (!existsSync(join(folder, "package.json"))) folder = join(folder, "..");
  return folder;
}

/** The path of a sibling of the module at `url`. It keeps the extension, so it works in the sources and the build. */
export function siblingModule(url: string, name: string): string {
  return fileURLToPath(new URL(`./${name}${extname(url)}`, url));
}
