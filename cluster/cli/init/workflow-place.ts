// GitHub reads workflows only at the top of a repository, and resolves their paths from there.
import { existsSync } from "node:fs";
import { posix, relative, sep } from "node:path";
import { InputError } from "../../interfaces/errors.ts";
import { parentsInRepository } from "../../interfaces/utilities/repository.ts";

function parents(): string[] {
  return parentsInRepository(process.cwd()).map((folder) => relative(".", folder));
}

/** The current folder, from the top of the repository. Empty at the top. */
function subfolder(): string {
  const path = relative(parents().at(-1) ?? ".", ".").replaceAll(sep, "/");
  // A workflow has no way to quote these in a pattern or an expression.
  if (/[\p{C}$'*?[\]\\]|^[!#]/u.test(path))
    throw new InputError(`a workflow cannot name the folder ${JSON.stringify(path)}. Rename it`);
  return path;
}

/** In a workspace, the lock file and the installed commands are in a folder above. */
export function besideLock(path: string): string {
  const folder = [".", ...parents()].find((one) => existsSync(`${one}/package-lock.json`));
  return posix.join(folder ?? ".", path);
}

/** Each subfolder gets its own file. */
export function workflowFile(usual: string): string {
  const suffix = subfolder().replace(/^|[^\p{L}\d]+/gu, "-");
  const top = parents().at(-1);
  return top ? posix.join(top, usual.replace(/\.yml$/, `${suffix}.yml`)) : usual;
}

/** Makes a workflow's steps run in the current folder. */
export function inSubfolder(text: string): string {
  const folder = subfolder();
  if (folder === "") return text;
  const lock = JSON.stringify(posix.join(folder, besideLock("package-lock.json")));
  const defaults = `defaults:\n  run: { working-directory: ${JSON.stringify(folder)} }`;
  return text
    .replace(/^name: (.*)/m, (_, name) => `name: ${JSON.stringify(`${name} (${folder})`)}`)
    .replace(/^jobs:/m, `${defaults}\n\njobs:`)
    .replaceAll("cache: npm", `cache: npm, cache-dependency-path: ${lock}`)
    .replaceAll("node_modules/.bin", besideLock("node_modules/.bin"))
    .replace(/(?<=^ +!?|hashFiles\(')(?=whitewater-(runs|tests)|\$\{\{ env\.NIGHT)/gm, `${folder}/`)
    .replace(/(?<=keys?: )whitewater-/g, `${posix.basename(workflowFile("whitewater.yml"))}-`);
}
