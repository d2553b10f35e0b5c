import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import type { Command } from "commander";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { applicationTemplate } from "../../applications/init/application-template.ts";
import {
  agentTemplate,
  commandsInContext,
  isKubernetes,
  kubernetesTemplate,
} from "../../applications/init/kubernetes-template.ts";
import { isLocalFile, localTemplate } from "../../applications/init/local-template.ts";
import { findNeeds } from "../../applications/init/needed-files.ts";
import { nameAfterFile, type Template } from "../../applications/init/template.ts";
import { InputError } from "../../interfaces/errors.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";
import { findByName } from "../../run/planning/find-by-name.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { installInVenv } from "../../systems/clients/missing-library.ts";
import { isChart } from "../../systems/kubernetes/read-manifests.ts";
import { refuseRemoteChart } from "../../systems/kubernetes/render-chart.ts";
import { catalogTemplates } from "../init/catalog.ts";
import type { LearnFlags } from "../init/learn-template.ts";
import { fillPushWorkflow, nextForGitHub } from "../init/next-for-github.ts";
import { unattendedTemplates } from "../init/unattended-templates.ts";
import { workflowFile } from "../init/workflow-place.ts";
import { addAccessFlags, parseAccess } from "../kubernetes-access.ts";
import { createOutput, visiblePath } from "../terminal/output.ts";

const templates: ReadonlyMap<string, Template> = new Map<string, Template>([
  [
    "workload",
    {
      sources: ["cluster/cli/templates/workload.yaml"],
      file: "workload.yaml",
      fill: nameAfterFile("workload"),
      next: (file) => [typedCommand("run", file)],
    },
  ],
  ["system", systemTemplate("etcd")],
  ["checker", checkerTemplate("checker.mjs", "--checker")],
  [
    "ci",
    {
      sources: ["cluster/cli/templates/ci.yml"],
      file: ".github/workflows/whitewater.yml",
      fill: fillPushWorkflow,
      next: nextForGitHub,
    },
  ],
  ["agent", agentTemplate],
  ...unattendedTemplates,
]);

/** The templates for system files. */
const systems: ReadonlyMap<string, Template> = new Map([
  ["etcd", systemTemplate("etcd")],
  [
    "etcd-members",
    {
      ...systemTemplate("etcd", "spare.yaml", "replace-members.yaml", "maintenance.yaml"),
      next: (file) => [typedCommand("run", join(dirname(file), "replace-members.yaml"))],
    },
  ],
  ["etcd-lock", systemTemplate("etcd-lock", "client.py", "fenced.yaml")],
  ["etcd-watch", systemTemplate("etcd-watch", "client.py")],
  ["etcd-shards", systemTemplate("etcd-shards", "client.py")],
  ["http", systemTemplate("http")],
  ["redis", systemTemplate("redis", "client.py")],
  ["redis-cluster", systemTemplate("redis-cluster", "client.py", "reshard.yaml")],
  ["redis-streams", systemTemplate("redis-streams", "client.py")],
  ["postgres", systemTemplate("postgres")],
  ["postgres-isolation", systemTemplate("postgres-isolation")],
  ["patroni", systemTemplate("patroni", "client.py")],
  ["patroni-haproxy", systemTemplate("patroni-haproxy", "../patroni/client.py", "kill-proxy.yaml")],
  [
    "etcd-helm",
    podsTemplate(
      "etcd-helm",
      "serializable.yaml",
      "chart/Chart.yaml",
      "chart/values.yaml",
      "chart/templates/etcd.yaml",
    ),
  ],
  [
    "patroni-kubernetes",
    podsTemplate(
      "patroni-kubernetes",
      "../patroni/client.py",
      "Dockerfile",
      "asynchronous.yaml",
      "overrides/asynchronous.yaml",
      ...["access", "config", "patroni"].map((name) => `manifests/${name}.yaml`),
    ),
  ],
  ["zookeeper", systemTemplate("zookeeper", "client.py")],
  ["nats", systemTemplate("nats", "client.py")],
  ["jetstream", systemTemplate("jetstream", "client.py", "synced.yaml", "power-loss.yaml")],
  ["mariadb", systemTemplate("mariadb", "client.py")],
  ["mysql", systemTemplate("mysql", "repeatable-read.yaml")],
  ["mongodb", systemTemplate("mongodb", "client.py")],
  ["mongodb-changes", systemTemplate("mongodb-changes", "client.py")],
  ["rabbitmq", systemTemplate("rabbitmq", "client.py")],
  ["program", systemTemplate("program", "client.mjs")],
  [
    "maelstrom",
    {
      sources: ["cluster/cli/templates/maelstrom.yaml", "cluster/cli/templates/broadcast.mjs"],
      file: "system.yaml",
      next: (file) => [typedCommand("sim", file)],
    },
  ],
  [
    "6.5840",
    {
      ...systemTemplate("mit-6.5840"),
      next: (file) => [
        typedCommand("lab", "FOLDER", "--build", dirname(file)),
        typedCommand("run", join(dirname(file), "workload.yaml")),
      ],
    },
  ],
]);

/** The templates for custom checks. */
const customChecks: ReadonlyMap<string, Template> = new Map([
  ["javascript", checkerTemplate("checker.mjs", "--checker")],
  ["python", checkerTemplate("checker.py", "--program")],
  ["model", checkerTemplate("model.mjs", "--model", ["kvsrv-lock", "--bug", "L1", "--seed", "1"])],
]);

/** The next commands record a run with a planted bug, and find the bug with the example. */
function checkerTemplate(
  name: string,
  flag: string,
  run = ["quickstart", "--bug", "M28", "--seed", "56"],
): Template {
  const runDir = join(runsFolder(), `example-${run[0]}`);
  return {
    sources: [`cluster/cli/templates/${name}`],
    file: name,
    fill: (text, file) => text.replaceAll(name, basename(file)),
    next: (file) => [
      ...(existsSync(runDir)
        ? []
        : [typedCommand("run", ...run, "--driver", "sim", "--out", runDir)]),
      typedCommand(
        "check",
        runDir,
        flag,
        flag === "--program" ? `python3 ${shellWord(file)}` : file,
      ),
    ],
  };
}

function systemTemplate(name: string, ...clients: readonly string[]): Template {
  const folder = `workloads/systems/${name}`;
  return {
    sources: [`${folder}/system.yaml`, ...clients.map((file) => `${folder}/${file}`)],
    file: "system.yaml",
    // A client that another example shares is written next to the system file.
    fill: (text, file) =>
      clients
        .filter((client) => client.startsWith("../"))
        .reduce((filled, client) => filled.replaceAll(client, basename(client)), text)
        .replaceAll("system.yaml", shellWord(file)),
    next: (file) => [...clientSetup(file), typedCommand("try", file), typedCommand("run", file)],
  };
}

function podsTemplate(name: string, ...files: readonly string[]): Template {
  const build =
    "# Build the image as the Dockerfile says, and load it into your cluster. For kind: kind load docker-image NAME";
  return {
    ...systemTemplate(name, ...files),
    next: (file) => [
      ...(files.includes("Dockerfile") ? [build] : []),
      ...clientSetup(file),
      ...commandsInContext(file),
    ],
  };
}

function clientSetup(file: string): string[] {
  const { clientFiles, packages } = findNeeds([file]);
  if (!clientFiles.some((name) => name.endsWith(".py"))) return [];
  const install = packages.length === 0 ? [] : [installInVenv(packages.map(shellWord).join(" "))];
  return ["# The client runs on this machine, and needs Python 3.", ...install];
}

type Flags = LearnFlags & {
  readonly from?: string;
  readonly values?: readonly string[];
};

export function declareInit(command: Command): void {
  const files = [...templates].map(([what, { file }]) => `${what}: ${file}`).join(", ");
  command
    .argument("<what>", [...templates.keys()].join(" | "))
    .argument("[file]", `the file to write (default: ${files})`)
    .option(
      "--from <example>",
      `the example to start from. For \`init system\`: ${[...systems.keys()].join(", ")} (default: etcd), a Compose file, a file with \`local\`, a Kubernetes manifest, a folder of manifests or a Helm chart. For \`init workload\`: ${[...catalogTemplates.keys()].join(", ")}. For \`init checker\`: ${[...customChecks.keys()].join(", ")} (default: javascript)`,
    )
    .option("--values <files...>", "with a Helm chart: the files with its values")
    .option(
      "--openapi <file>",
      "with an application in --from: infer the login, the journeys and their checks from this OpenAPI description",
    )
    .option(
      "--paths <paths...>",
      "with --openapi: test the resources at these paths. A * at the end matches the rest of a path (default: up to 5 resources, or all with --learn)",
    )
    .option(
      "--learn",
      "start the application and test the generated requests. With --openapi: keep only the writes that succeed. With --har: replay the recording, and repair the steps that get another response",
    )
    .option(
      "--extends <file>",
      "with --learn: a file with the keys that you write yourself, such as `entry`, `users` or `headers`",
    )
    .option(
      "--har <file>",
      "with an application in --from: take the login and a journey from this recording of a browser",
    )
    .addHelpText(
      "after",
      `
Writes a commented file and prints the commands to run next. Existing files are never overwritten.

To test an application, pass its Compose file, its manifests or its Helm chart to \`--from\`.
To start it with a command instead, pass a file with the keys \`local\`, \`stores\` and \`env\`.
To test your own system, start with \`--from http\` if it has an HTTP API, or with \`--from program\`
to write a client program in any language. The other examples work without changes.

Examples:
  whitewater init workload && whitewater run workload.yaml
  whitewater init workload --from bank && whitewater run bank.yaml
  whitewater init system --from etcd && whitewater run system.yaml
  whitewater init system --from compose.yaml && whitewater try system.yaml
  whitewater init system --from compose.yaml --openapi openapi.yaml --learn
  whitewater init system --from compose.yaml --har session.har --learn
  whitewater init system --from ./chart --values test.yaml
  whitewater init checker --from python`,
    )
    .action(async (what: string, file: string | undefined, flags: Flags) => {
      const output = createOutput({});
      for (const line of await writeTemplate(what, file, flags.from, flags)) output.say(line);
    });
  addAccessFlags(command);
}

async function readOpenApi(flags: Flags, isApplication: boolean) {
  const { openapi, har, paths, learn } = flags;
  if (!learn && (flags.extends || parseAccess(flags)))
    throw new InputError(`--${flags.extends ? "extends" : "context"} needs --learn`);
  if (openapi === undefined && paths === undefined && (!learn || har)) return undefined;
  if (openapi === undefined)
    throw new InputError(
      paths
        ? "--paths needs a description. Add --openapi FILE"
        : "--learn needs a description or a recording. Add --openapi FILE or --har FILE",
    );
  if (!isApplication) {
    throw new InputError(
      "--openapi needs a Compose file, a file with `local`, manifests or a chart, as in `init system --from compose.yaml --openapi FILE`",
    );
  }
  // Only this flag needs the parsers, so no other command waits for them to load.
  const { inferOperations } = await import("../../applications/init/openapi/infer-operations.ts");
  return inferOperations(openapi, paths ?? []);
}

async function readRecording({ har, openapi }: Flags, isApplication: boolean) {
  if (har === undefined) return undefined;
  if (openapi !== undefined) throw new InputError("pass either --har or --openapi, not both");
  if (!isApplication)
    throw new InputError(
      "--har needs a Compose file, a file with `local`, manifests or a chart in --from",
    );
  const { inferFromRecording } = await import(
    "../../applications/init/recording/infer-from-recording.ts"
  );
  return inferFromRecording(har);
}

function templateFor(path: string): typeof kubernetesTemplate {
  if (isLocalFile(path)) return localTemplate;
  return isKubernetes(path) ? kubernetesTemplate : applicationTemplate;
}

/** Writes a template's files, and returns the lines to print. */
export async function writeTemplate(
  what: string,
  named?: string,
  from?: string,
  flags: Flags = {},
): Promise<string[]> {
  const template = findByName("template", what, templates);
  const examples = { checker: customChecks, workload: catalogTemplates }[what] ?? systems;
  if (from !== undefined && what !== "system" && examples === systems) {
    throw new InputError(
      `--from applies only to \`init system\`, \`init workload\` and \`init checker\`, not to \`init ${what}\``,
    );
  }
  const isPath = from !== undefined && (/\.ya?ml$|\//.test(from) || existsSync(from));
  const isApplication = what === "system" && isPath && !systems.has(from);
  if (isApplication) refuseRemoteChart(from);
  if (flags.values && !(isApplication && isChart(from.replace(/Chart\.yaml$/, ""))))
    throw new InputError("--values needs a Helm chart, as in `init system --from ./chart`");
  const isLocal = isApplication && isLocalFile(from);
  if (isLocal && flags.extends)
    throw new InputError(`remove --extends, and move its keys into ${from}`);
  const recorded = await readRecording(flags, isApplication);
  const inferred = (await readOpenApi(flags, isApplication)) ?? recorded;
  const exampleOf = (name: string, operations = inferred): Template =>
    isApplication
      ? templateFor(name)(name, operations, flags.values)
      : findByName("example for --from", name, examples);
  const chosen = from === undefined ? template : exampleOf(from);
  const { sources, file: usual } = chosen;
  const file = named ?? (usual.startsWith(".github/") ? workflowFile(usual) : usual);
  const targets = sources.map((source, at) => {
    const inside = relative(dirname(sources[0]), source);
    return at === 0
      ? file
      : join(dirname(file), inside.startsWith("..") ? basename(source) : inside);
  });
  const existing = targets.find((target) => existsSync(target));
  if (existing !== undefined) {
    throw new InputError(`${existing} already exists. Remove it, or choose another file name`);
  }
  const learning = flags.learn ? await import("../init/learn-template.ts") : undefined;
  const final =
    learning && from
      ? await learning.learnTemplate(
          (found) => exampleOf(from, found),
          recorded?.recordedHost,
          isLocal ? { ...flags, extends: from } : flags,
        )
      : chosen;
  if (final === undefined) return [];
  const { fill, next } = final;
  for (const target of targets) await mkdir(dirname(target), { recursive: true });
  for (const [at, source] of sources.entries()) {
    const text = await readFile(join(projectRoot, source), "utf8");
    const linked = text.replace(/(?<=^(?:extends|system): \.\/)system\.yaml/m, () =>
      basename(file),
    );
    await writeFile(targets[at] ?? file, at === 0 && fill ? fill(text, file) : linked, {
      flag: "wx",
    });
  }
  const written = targets.map(visiblePath).join(" and ");
  // A newcomer must know whether the file runs as it is, and whether `invalid` is the product's known behavior.
  const content = await readFile(file, "utf8");
  const edits = /^# First edit .*/m.exec(content) ?? [];
  const expected = /^# Expected verdict:.*(?:\n# .*)*/m.exec(content);
  const lines = [...edits, ...next(file), ...(expected?.[0].split("\n") ?? [])];
  return [`Wrote ${written}. Next:`, ...lines.map((line) => `  ${line}`)];
}
