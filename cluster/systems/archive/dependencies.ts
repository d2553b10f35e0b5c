// Finds the libraries that the recipient of a bundle must install before the run can be repeated.
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, dirname, join, parse, relative, sep } from "node:path";
import { mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import type { SharedRun } from "../../interfaces/shared-run.ts";
import { pythonPackage } from "../clients/missing-library.ts";
import { readExtended } from "../merge-files.ts";
import { findArchivedSystem } from "./archived-system.ts";
import { programFiles } from "./program-files.ts";
import { entriesIn, type SharedFiles } from "./shared-files.ts";
import { checksFolder, readMapping } from "./stored-checks.ts";

const jsImport = /\b(?:from|import|require)[ (]*["']((?:@\w[\w.-]*\/)?\w[\w.-]*)["'/]/g;
/** Skips docstrings, whose words would otherwise be installed as packages. */
const pythonImport = /""".*?"""|'''.*?'''|^[ \t]*(?:from (\w+)[\w.]* import |import ([\w., ]+))/gms;
/** Prints each module that is not in the standard library, as its installed package if there is one. It imports none of them. */
const pythonProbe = `import importlib.metadata as m, importlib.util as u, sys
known = getattr(m, "packages_distributions", dict)()
for name in sys.argv[1:]:
    spec = u.find_spec(name)
    if name in known: print(known[name][0] + "==" + m.version(known[name][0]))
    elif not spec or "-packages" in (spec.origin or "-packages"): print(name)`;

/** The libraries of the programs in the copy of a run, and the commands that install what the copy lacks. */
export function findDependencies(
  copy: string,
  { top, omitted }: SharedFiles,
): Pick<SharedRun, "dependencies" | "installs"> {
  const restores = [...omitted.keys()].flatMap((name) => {
    const has = (file: string): boolean => existsSync(join(copy, dirname(name), file));
    if (basename(name) !== "node_modules" || !has("package.json")) return [];
    return [{ words: ["npm", has("package-lock.json") ? "ci" : "install"], restores: name }];
  });
  const { programs, hasImage } = programsOf(copy);
  const checks = entriesIn(join(copy, checksFolder)).map((name) => join(copy, checksFolder, name));
  const files = [...programs.flatMap(programFiles), ...checks];
  const npm = npmPackages(files, (file) => join(top, relative(join(copy, "system"), file)));
  const pip = pipPackages(files);
  const gems = matchesIn(files, /\/Gemfile$/, /^\s*gem ["'](\w[\w.-]*)/gm);
  // Go downloads its modules itself.
  const go = matchesIn(files, /\/go\.mod$/, /^(?:require |\t)(\S+ v\S+)$/gm);
  const [environment = ".venv"] = programs.flatMap(({ command, folder }) => {
    const named = /(?<=^|\s)[\w./-]*venv(?=\/bin\/)/.exec(command) ?? [];
    return named.map((path) => relative(dirname(copy), join(folder, path)));
  });
  const installs = [
    ...(npm.length > 0 ? [["npm", "install", "--prefix", ".", ...npm]] : []),
    ...(pip.length > 0 || environment !== ".venv" ? [["python3", "-m", "venv", environment]] : []),
    ...(pip.length > 0 ? [[".", `${environment}/bin/activate`]] : []),
    ...(pip.length > 0 ? [["pip", "install", ...pip]] : []),
    ...(gems.length > 0 ? [["gem", "install", "--user-install", ...gems]] : []),
  ];
  return {
    dependencies: [...npm, ...pip, ...gems, ...go],
    installs: [...restores, ...(hasImage ? [] : installs.map((words) => ({ words })))],
  };
}

/** The client, a local store and a Maelstrom program. `hasImage`: the client gets its libraries from an image. */
function programsOf(copy: string) {
  const { file } = findArchivedSystem(copy);
  if (!existsSync(file)) return { programs: [], hasImage: false };
  const merged = join(copy, "system.yaml");
  const system = mappingIn(parseYamlSource(merged, readFileSync(merged, "utf8")).value);
  const { locate } = readExtended(file);
  const programs = ["client", "local", "bin"].flatMap((key) => {
    const { command = system[key] } = mappingIn(system[key]);
    // A run's own build of a Maelstrom program includes its libraries.
    if (typeof command !== "string" || "bundle" in system) return [];
    return [{ command, folder: dirname(locate({ path: [key], message: "" }).file) }];
  });
  return { programs, hasImage: "image" in mappingIn(system["client"]) };
}

function matchesIn(files: readonly string[], name: RegExp, pattern: RegExp): string[] {
  const texts = files.filter((file) => name.test(file)).map((file) => readFileSync(file, "utf8"));
  const found = [...texts.join("\n").matchAll(pattern)].map((match) => match[1] ?? match[2] ?? "");
  return [...new Set(found)];
}

/** Each imported or declared package, at the version that the original of its file would load. */
function npmPackages(files: readonly string[], originalOf: (file: string) => string): string[] {
  const packages = files.flatMap((file) => {
    const declared = mappingIn(readMapping(join(dirname(file), "package.json"))["dependencies"]);
    const imported = matchesIn([file], /\.[cm]?[jt]s$/, jsImport);
    const above = dirname(originalOf(file)).split(sep);
    const folders = above.map((_, at) => join(sep, ...above.slice(0, above.length - at)));
    // Whitewater is not on npm, and a path or a workspace is not either.
    const isPublished = (name: string): boolean =>
      /^@?\w/.test(name) &&
      !["whitewater", "porcupine-ts"].includes(name) &&
      !/[:/]/.test(String(declared[name] ?? ""));
    return [...imported.filter((name) => !isBuiltin(name)), ...Object.keys(declared)]
      .filter(isPublished)
      .map((name) => {
        const manifests = folders.map((at) => join(at, "node_modules", name, "package.json"));
        const { version = declared[name] } = readMapping(manifests.find(existsSync) ?? "");
        return version === undefined ? name : `${name}@${version}`;
      });
  });
  return [...new Set(packages)];
}

export function pipPackages(files: readonly string[]): string[] {
  const required = matchesIn(files, /\/requirements\.txt$/, /^(\w[^#\\\r\n]*[^\s#\\])/gm);
  const own = files.flatMap((file) => [parse(file).name, basename(dirname(file))]);
  const modules = matchesIn(files, /\.py$/, pythonImport)
    .flatMap((list) => list.split(",").flatMap((one) => /\w+/.exec(one) ?? []))
    .filter((name) => !own.includes(name));
  if (required.length > 0 || modules.length === 0) return required;
  const probe = ["-c", pythonProbe, ...new Set(modules)];
  const { stdout } = spawnSync("python3", probe, { cwd: sep, encoding: "utf8" });
  return (stdout?.match(/\S+/g) ?? []).map((one) => (one.includes("=") ? one : pythonPackage(one)));
}
