import { basename, dirname, relative } from "node:path";
import { models } from "porcupine-ts";
import { stringify } from "yaml";
import { formatProblem, WorkloadError } from "../../../workloads/src/yaml/workload-error.ts";
import { listIn, mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { readText } from "../../interfaces/utilities/read-text.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { isJob, isStore } from "../../systems/compose/application-services.ts";
import { findOverride } from "../../systems/compose/compose-files.ts";
import { ComposeSource } from "../../systems/compose/compose-source.ts";
import { convertService, type Service } from "../../systems/compose/convert-service.ts";
import { enabledServices } from "../../systems/compose/read-compose.ts";
import { refusedKeys } from "../../systems/compose/service-keys.ts";
import { dependenciesOf } from "../../systems/compose/starts-after.ts";
import { readSystem } from "../../systems/read-system.ts";
import { type Store, storeExamples } from "./store-examples.ts";
import type { Template } from "./template.ts";

/** Tools with a web interface that is not the application's. */
export const tool: RegExp =
  /admin|dashboard|exporter|flower|grafana|jaeger|kibana|mail|mongo-express|prometheus/;
export const apiName: RegExp = /(\b|_)(api|backend)$/;
export const webPort: RegExp = /^(80|[3-589]000|80\d\d)$/;

/** Parts of a system file as YAML, and sentences for the terminal. */
export type InferredOperations = {
  readonly login: string;
  /** Replaces the example operations. */
  readonly operations: string | undefined;
  readonly leftOut: string;
  readonly advice: readonly string[];
  readonly recordedHost?: string;
  /** Whether the running application showed that the file does not work yet. */
  readonly hasFailed?: boolean;
};

const readsAdvice = "# List the requests that show your data in `explore.reads`.";

/** The system file for the application in a Compose file. Throws an `InputError` or a `WorkloadError`. */
export function applicationTemplate(compose: string, inferred?: InferredOperations): Template {
  const overrides = [findOverride(compose) ?? []]
    .flat()
    .map((file) => ({ file, text: readText(file) }));
  const source = new ComposeSource(compose, readText(compose), { ignored: [], overrides });
  const enabled = enabledServices(source, []);
  const all = (enabled.length > 0 ? enabled : source.names("services")).map((name) =>
    convertService(source, name, [], true),
  );
  const services = all.filter(
    ({ written }) => !/docker\.sock/.test(JSON.stringify(written["volumes"])),
  );
  const ignore = [
    ...Object.keys(refusedKeys).filter((key) => services.some(({ written }) => written[key])),
    ...all.filter((one) => !services.includes(one)).map(({ name }) => name),
  ];
  const running = services.filter((one) => !isJob(source, one, services));
  const [entry, ...others] = running
    .map((one) => entryOf(source, one, running, inferred?.recordedHost))
    .sort((a, b) => b.rank - a.rank);
  if (entry === undefined)
    throw new InputError(
      `${compose} has no service that a run can start. Pass an application's Compose file to --from`,
    );
  const choices = others
    .filter(({ isGuess, rank }) => !isGuess && rank > 0)
    .map(({ text }) => text);
  const stores = running.filter((one) => isStore(one, [entry.service]));
  const words = basename(source.folder)
    .toLowerCase()
    .match(/[a-z][a-z0-9]*/g);
  const ignored = `\n# A run cannot have these keys, or services that use Docker's socket.\n${stringify({ ignore })}`;
  const head = (file: string) =>
    stringify({ system: words?.join("-") ?? "app", compose: relative(dirname(file), compose) }) +
    (ignore.length > 0 ? ignored : "");
  const cluster = !inferred && clusterTemplate(source, running, head);
  if (cluster) return cluster;
  return {
    sources: ["cluster/cli/templates/application.yaml"],
    file: "system.yaml",
    fill: (examples, file) =>
      [
        head(file),
        "\n# The service that gets the requests, and its port inside the container.\n",
        choices.length > 0 ? `# Other candidates: ${choices.join(", ")}\n` : "",
        stringify({ entry: entry.text }),
        withOperations(examples, stores, inferred),
      ].join(""),
    next: (file) => [
      `# Check the entry, ${entry.text}${entry.isGuess ? " (the port is a guess)" : ""}${inferred?.operations ? "" : ", and add your operations"}.`,
      ...(ignore.length > 0 ? [`# Check that it works without: ${ignore.join(", ")}.`] : []),
      ...stepsToExplore(file, inferred),
    ],
  };
}

export function stepsToExplore(file: string, inferred?: InferredOperations): string[] {
  return [
    ...(inferred?.advice ?? []).map((line) => `# ${line}`),
    ...problemsOf(file).map((problem) => `# Fix ${problem}`),
    typedCommand("try", file),
    ...(inferred?.operations ? [] : [readsAdvice]),
    typedCommand("explore", file),
  ];
}

/** Services of one image, with names such as `db1`, `db2` and `db3`, are a cluster if only tools run next to them. */
function clusterTemplate(source: ComposeSource, all: Service[], head: (file: string) => string) {
  const nodes = all.filter((one) => isOwn(one) || isStore(one, [one]));
  const kindOf = ({ name, written }: Service) => name.replace(/\d+|-\w$/g, "") + written["image"];
  if (!nodes[2] || new Set(nodes.map(kindOf)).size > 1) return undefined;
  const keys = `\nnodes: [${nodes.map(({ name }) => name).join(", ")}]\nport: ${portOf(source, nodes[2]).port ?? 8080}\n\n`;
  return {
    sources: ["workloads/systems/http/system.yaml"],
    file: "system.yaml",
    fill: (example, file) => head(file) + keys + example.slice(example.indexOf("# The data dir")),
    next: (file) => [
      "# These services look like a cluster. Check `nodes` and `port`, and adapt `model` and `operations`.",
      "# If the port does not speak HTTP, use a client program, as `init system --from program` shows.",
      ...problemsOf(file).map((problem) => `# Fix ${problem}`),
      typedCommand("try", file),
    ],
  } satisfies Template;
}

/** The part of an application's file after its entry. */
export function withOperations(
  examples: string,
  stores: readonly Store[],
  inferred?: InferredOperations,
): string {
  return [
    inferred?.login,
    examples.replace(/\noperations:\n(.+\n)+/, (example) => inferred?.operations ?? example),
    storeExamples(stores),
    inferred?.leftOut,
  ].join("");
}

/** Each sign outweighs all later ones. */
export function rankOf(signs: readonly unknown[]): number {
  return signs.reduce<number>((sum, sign) => 2 * sum + (sign ? 1 : 0), 1);
}

/** A service as the entry. The higher its rank, the more likely it serves the application's API. */
function entryOf(source: ComposeSource, service: Service, all: readonly Service[], host = "") {
  const { name, written } = service;
  const { port, isListed } = portOf(source, service);
  const [hostname, recorded = port ?? 80] = host.split(":");
  if (hostname === name) return { service, text: `${name}:${recorded}`, rank: Infinity };
  const own = all.filter(isOwn);
  // A worker or a load generator also depends on the entry, but has no port.
  const isCalled = own.some((one) => dependsOn(one, service) && portOf(source, one).port);
  const signs = [
    port,
    apiName.test(name) && own.filter((one) => apiName.test(one.name)).length === 1,
    !isCalled && own.some((one) => dependsOn(service, one) && portOf(source, one).port),
    apiName.test(name),
    /(\b|_)(app|web|server|gateway)$/.test(name),
    isListed,
    written["build"],
  ];
  // An application may only be named like a tool, but a data store is never the application.
  const rank = isOwn(service) ? rankOf(signs) : -Number(isStore(service, [service]));
  return { service, text: `${name}:${port ?? 8080}`, isGuess: port === undefined, rank };
}

function isOwn(service: Service): boolean {
  return !isStore(service, [service]) && !tool.test(`${service.name} ${service.written["image"]}`);
}

function dependsOn(caller: Service, callee: Service): boolean {
  return dependenciesOf(caller).some(({ name }) => name === callee.name);
}

function portOf(source: ComposeSource, { name, written, container }: Service) {
  const listed = ["ports", "expose"].flatMap((key) => listIn(source.read("services", name, key)));
  const commands = JSON.stringify([written["healthcheck"], written["command"]]);
  const ports = [
    ...listed.map(
      (one) => /(\d+)(-\d+)?(\/tcp)?$/.exec(String(mappingIn(one)["target"] ?? one))?.[1],
    ),
    /(?:localhost:|127\.0\.0\.1:|0\.0\.0\.0:|--port\W+)(\d+)/.exec(commands)?.[1],
    /^\d+$/.exec(container.env["PORT"] ?? "")?.[0],
  ].filter((port) => port !== undefined);
  const port = ports.find((port) => webPort.test(port)) ?? ports[0];
  return { port, isListed: listed.length > 0 };
}

/** What only the user can supply, such as a variable or an env file. */
export function problemsOf(file: string): string[] {
  try {
    readSystem(file, new Map(Object.entries(models)));
    return [];
  } catch (error) {
    if (!(error instanceof WorkloadError)) throw error;
    // One missing secret is a problem of each request that uses it.
    const distinct = new Set(error.problems.map((one) => one.cause ?? formatProblem(one)));
    return [...distinct].flatMap((text) => text.split("\n"));
  }
}
