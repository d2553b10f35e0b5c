import { existsSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { projectVersion } from "../../interfaces/project.ts";
import { shellWord } from "../../run/planning/shell-word.ts";
import { missing } from "./template.ts";
import { testedFile, testedSecrets } from "./tested-file.ts";

/**
 * The commands to run after writing a workflow for the tested file and `others`. GitHub installs what `package.json` names, which must be a URL
 * or a committed tarball.
 */
export function nextForGitHub(file: string, ...others: readonly string[]): string[] {
  const executed = [testedFile(), ...others];
  const spec = installedFrom();
  const isAddress = spec !== "" && !spec.startsWith("file:");
  const named = /^file:(.+\.tgz)$/.exec(spec)?.[1];
  const tarball = named ?? `/path/to/whitewater-${projectVersion}.tgz`;
  const isHere = !/^(\.\.)?\//.test(tarball);
  const copy = isHere ? tarball : `./${basename(tarball)}`;
  const install = [
    `cp ${shellWord(tarball)} .  # create it with npm pack in a checkout of Whitewater`,
    `npm install --save-dev ${shellWord(copy)}`,
  ];
  const committed = [file, ...executed, "package.json", "package-lock.json"];
  const permission = isAddress ? permissionFor(spec) : null;
  if (permission !== null) committed.push(".npmrc");
  return [
    ...missing(executed),
    ...testedSecrets().map((name) => `gh secret set ${name}`),
    ...(isAddress || isHere ? [] : install),
    ...(permission === null || isConfigured(permission)
      ? []
      : [`printf '\\n${permission}=root\\n' >> .npmrc  # npm 12 refuses this URL otherwise`]),
    `git add ${[...committed, ...(isAddress ? [] : [copy])].map(shellWord).join(" ")}`,
  ];
}

/** The setting that npm 12 needs to install from this address. Null for a version or an alias. */
function permissionFor(spec: string): string | null {
  if (spec.startsWith("npm:") || !spec.includes("/")) return null;
  return /^https?:/.test(spec) && !/\.git(#|$)/.test(spec) ? "allow-remote" : "allow-git";
}

function isConfigured(setting: string): boolean {
  const npmrc = existsSync(".npmrc") ? readFileSync(".npmrc", "utf8") : "";
  return new RegExp(`^${setting}\\s*=\\s*(root|all)`, "m").test(npmrc);
}

/** Where the local package.json installs Whitewater from; empty if it does not say. */
function installedFrom(): string {
  if (!existsSync("package.json")) return "";
  const { dependencies, devDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  return { ...dependencies, ...devDependencies }["whitewater"] ?? "";
}
