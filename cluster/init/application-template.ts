import { basename, dirname, relative } from "node:path";
import { models } from "porcupine-ts";
import { stringify } from "yaml";
import { WorkloadError } from "../../workloads/yaml/workload-error.ts";
import { listIn, mappingIn } from "../../workloads/yaml/yaml-source.ts";
import { InputError } from "../interfaces/errors.ts";
import { typedCommand } from "../run/planning/repeat-command.ts";
import { isJob, isStore } from "../system-files/compose/application-services.ts";
import { findOverride } from "../system-files/compose/compose-files.ts";
import { ComposeSource } from "../system-files/compose/compose-source.ts";
import { convertService, type Service } from "../system-files/compose/convert-service.ts";
import { enabledServices } from "../system-files/compose/read-compose.ts";
import { refusedKeys } from "../system-files/compose/service-keys.ts";
import { dependenciesOf } from "../system-files/compose/starts-after.ts";
import { readSystem } from "../system-files/read-system.ts";
import { readText } from "../system-files/read-text.ts";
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
    .map((one) => entryOf(source, one, running))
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
  return {
    sources: ["cluster/cli/templates/application.yaml"],
    file: "system.yaml",
    fill: (examples, file) =>
      [
        stringify({ system: words?.join("-") ?? "app", compose: relative(dirname(file), compose) }),
        "\n# The service that gets the requests, and its port inside the container.\n",
        choices.length > 0 ? `# Other candidates: ${choices.join(", ")}\n` : "",
        stringify({ entry: entry.text }),
        ignore.length > 0
          ? `\n# A run cannot have these keys, or services that use Docker's socket.\n${stringify({ ignore })}`
          : "",
        withOperations(examples, stores, inferred),
      ].join(""),
    next: (file) => [
      `# Check the entry, ${entry.text}${entry.isGuess ? " (the port is a guess)" : ""}${inferred?.operations ? "" : ", and add your operations"}.`,
      ...(inferred?.advice ?? []).map((line) => `# ${line}`),
      ...(ignore.length > 0 ? [`# Check that it works without: ${ignore.join(", ")}.`] : []),
      ...problemsOf(file).map((problem) => `# Fix ${problem}`),
      typedCommand("try", file),
      ...(inferred?.operations ? [] : [readsAdvice]),
      typedCommand("explore", file),
    ],
  };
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
function entryOf(source: ComposeSource, service: Service, all: readonly Service[]) {
  const { name, written } = service;
  const { port, isListed } = portOf(source, service);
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
  const rank = isOwn(service) ? rankOf(signs) : 0;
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
    if (error instanceof WorkloadError) return error.message.split("\n");
    throw error;
  }
}
