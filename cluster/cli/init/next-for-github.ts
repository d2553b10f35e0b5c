import { existsSync, readFileSync } from "node:fs";
import { basename, relative, sep } from "node:path";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { testsFolder } from "../../applications/explore/saved/test-files.ts";
import { findNeeds, type Needs } from "../../applications/init/needed-files.ts";
import { missing } from "../../applications/init/template.ts";
import { isExplorable, testedFile, testedSecrets } from "../../applications/init/tested-file.ts";
import { projectVersion } from "../../interfaces/utilities/project.ts";
import { dependencyFolder, hasPrivateName } from "../../systems/archive/file-kinds.ts";
import { installInVenv } from "../../systems/clients/missing-library.ts";
import { visiblePath } from "../terminal/output.ts";
import { besideLock, inSubfolder } from "./workflow-place.ts";

// For `init ci` and `init nightly`: fills in the GitHub Actions workflow, and lists the commands that the user must run next.

const applicationSteps = `# The regression tests that \`whitewater save\` has written.
      - if: hashFiles('${testsFolder}/**') != ''
        run: exec node_modules/.bin/whitewater test --out whitewater-runs/tests
      # To accept a known finding, add its line to a file, and pass that file to --baseline.
      - if: \${{ !cancelled() }}
        run: exec node_modules/.bin/whitewater explore system.yaml --sample --budget 3m --out whitewater-runs/ci`;

const allowNamespaces = `
      # Whitewater isolates the application in a network namespace, which Ubuntu forbids by default.
      - if: runner.environment == 'github-hosted' && runner.os == 'Linux'
        run: sudo sysctl -e -w kernel.apparmor_restrict_unprivileged_userns=0`;
const mayBeUnisolated = `
          # A runner that GitHub discards may start the application even if it cannot isolate it.
          WHITEWATER_ALLOW_UNISOLATED: \${{ runner.environment == 'github-hosted' && '1' || '' }}`;

/** An application needs no written check for `explore`. Another system gets one boot of the search, so that every push tries new faults. */
export function fillPushWorkflow(text: string): string {
  const [own, search] = [/- run: exec .*/, " run search --system system.yaml --duration 5m "];
  const steps = isExplorable(testedFile())
    ? text
        .replace("Runs workload.yaml", "Runs the saved tests, and explores system.yaml")
        .replace(own, () => applicationSteps)
    : text;
  return fillWorkflow(steps).replace(" run system.yaml ", search);
}

/** A campaign names its own files, so it needs no `workload.yaml`. */
function executedFiles(others: readonly string[]): string[] {
  const isSelfContained = others.some((file) => existsSync(file)) && !existsSync(testedFile());
  return [...new Set([...(isSelfContained ? [] : [testedFile()]), ...others])];
}

function secretsOf(others: readonly string[]): string[] {
  const yaml = findNeeds(others).parts.flatMap(({ path, holds }) => (holds === "yaml" ? path : []));
  return [...new Set([testedFile(), ...yaml].flatMap((file) => testedSecrets(file)))];
}

/** Only the step that runs Whitewater gets the secrets, so that the scripts of `npm ci` cannot read them. */
export function fillWorkflow(text: string, ...others: readonly string[]): string {
  const lines = secretsOf(others).map((name) => `\n          ${name}: \${{ secrets.${name} }}`);
  const { packages, isLocal } = findNeeds(executedFiles(others));
  if (isLocal) lines.push(mayBeUnisolated);
  const env = lines.length === 0 ? "" : `\n        env:${lines.join("")}`;
  const install = installInVenv(packages.map(shellWord).join(" "));
  const script = [install, 'echo "$PWD/.venv/bin" >> "$GITHUB_PATH"'];
  const python = packages.length === 0 ? "" : ["\n      - run: |", ...script].join("\n          ");
  const filled = text
    .replaceAll("workload.yaml", testedFile())
    .replace(/run: npm ci .*/, (run) => run + python + (isLocal ? allowNamespaces : ""))
    .replace(/run: exec .*/g, (run) => run + env);
  return inSubfolder(filled);
}

/**
 * The commands to run after writing a workflow for the tested file and `others`. GitHub installs what `package.json` names, which must be a URL
 * or a committed tarball.
 */
export function nextForGitHub(file: string, ...others: readonly string[]): string[] {
  const executed = executedFiles(others);
  const spec = installedFrom();
  const isAddress = spec !== "" && !spec.startsWith("file:");
  const named = /^file:(.+\.tgz)$/.exec(spec)?.[1];
  const tarball = named ?? `/path/to/whitewater-${projectVersion}.tgz`;
  const isHere = !/^(\.\.)?\//.test(tarball);
  const copy = isHere ? besideLock(tarball) : `./${basename(tarball)}`;
  const install = [
    `cp ${shellWord(tarball)} .  # create it with npm pack in a checkout of Whitewater`,
    `npm install --save-dev ${shellWord(copy)}`,
  ];
  const { needed, notes } = divideNeeds(findNeeds(executed));
  const tests = existsSync(testsFolder) ? [testsFolder] : [];
  const ofNpm = ["package.json", "package-lock.json"].map(besideLock);
  const committed = [...new Set([file, ...needed, ...tests, ...ofNpm])];
  const permission = isAddress ? permissionFor(spec) : null;
  if (permission !== null) committed.push(besideLock(".npmrc"));
  return [
    ...missing(executed),
    ...notes,
    ...secretsOf(others).map((name) => `gh secret set ${name}`),
    ...(isAddress || isHere ? [] : install),
    ...(permission === null || isConfigured(permission)
      ? []
      : [
          `printf '\\n${permission}=root\\n' >> ${besideLock(".npmrc")}  # npm 12 refuses this URL otherwise`,
        ]),
    `git add ${[...committed, ...(isAddress ? [] : [copy])].map(shellWord).join(" ")}`,
  ];
}

/** Divides the files into those that are safe to add, and those about which the user must decide. */
function divideNeeds({ parts, clientFiles, hasSuite, isLocal, unreadable }: Needs) {
  const namesOf = (some: Needs["parts"]): string[] =>
    [...new Set(some.map(({ path }) => relative(".", path) || "."))].filter(
      (name) => !dependencyFolder.exec(name)?.[0].endsWith("node_modules"),
    );
  const all = namesOf(parts);
  const secret = namesOf(parts.filter(({ holds }) => holds === "secret" || holds === "variables"));
  const hidden = all.filter((name) => secret.includes(name) || hasPrivateName(name));
  const outside = all.filter((name) => name.split(sep)[0] === "..");
  const own = all.filter((name) => ![".", ...hidden, ...outside].includes(name));
  const note = (names: readonly string[], text: (list: string) => string): string[] =>
    names.length === 0 ? [] : [`# ${text(names.map(visiblePath).join(", "))}`];
  return {
    needed: own.filter((name) => !own.some((folder) => name.startsWith(folder + sep))),
    notes: [
      ...note(
        unreadable.map((path) => relative(".", path)),
        (list) =>
          `Fix the errors in ${list} (see whitewater validate), and also add the files that it names.`,
      ),
      ...note(
        hidden,
        (list) => `The run also reads ${list}. Commit no secrets: pass them in the workflow.`,
      ),
      ...note(
        outside,
        (list) => `The run also needs ${list}, which GitHub will not find outside this folder.`,
      ),
      ...(isLocal
        ? [
            "# The application runs on GitHub's runner. Add steps that install it, and that start each store with an address.",
          ]
        : []),
      ...(all.includes(".") && !isLocal
        ? ["# A container is built from this folder or mounts it. Commit the files that it uses."]
        : []),
      ...(hasSuite
        ? [
            "# The command in `load` runs on GitHub's runner. Commit its tests, and add a step that installs its tools.",
          ]
        : []),
      ...(clientFiles.length > 0
        ? [
            "# The client runs on GitHub's runner. Add a step for anything that it needs besides npm and Python packages.",
          ]
        : []),
    ],
  };
}

/** The setting that npm 12 needs to install from this address. Null for a version or an alias. */
function permissionFor(spec: string): string | null {
  if (spec.startsWith("npm:") || !spec.includes("/")) return null;
  return /^https?:/.test(spec) && !/\.git(#|$)/.test(spec) ? "allow-remote" : "allow-git";
}

function isConfigured(setting: string): boolean {
  const file = besideLock(".npmrc");
  const npmrc = existsSync(file) ? readFileSync(file, "utf8") : "";
  return new RegExp(`^${setting}\\s*=\\s*(root|all)`, "m").test(npmrc);
}

/** Where the package.json installs Whitewater from; empty if it does not say. */
function installedFrom(): string {
  const file = besideLock("package.json");
  if (!existsSync(file)) return "";
  const { dependencies, devDependencies } = JSON.parse(readFileSync(file, "utf8"));
  return { ...dependencies, ...devDependencies }["whitewater"] ?? "";
}
