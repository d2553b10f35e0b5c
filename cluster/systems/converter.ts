import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { messageOf } from "porcupine-ts/internal";
import { type ImageConfig, imageSource } from "../../workloads/src/reader/image.ts";
import type { Diagnostic, Path } from "../../workloads/src/yaml/diagnostic.ts";
import { TemplateError } from "../../workloads/src/yaml/expressions.ts";
import type {
  CommandConfig,
  ContainerPlan,
  ImageSource,
  NodeContainer,
  NodePlace,
  Version,
} from "../interfaces/container.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { RunningCluster } from "../interfaces/running.ts";
import { labelOf, type Topology } from "../interfaces/topology.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import { readBytes } from "../interfaces/utilities/sizes.ts";
import { splitWords } from "../interfaces/utilities/split-words.ts";
import { filesOutside } from "./clients/files-outside.ts";
import { findExpiry, type Tls } from "./clients/tls.ts";
import { compileNested, compileTemplate, type Template, variablesIn } from "./compile-template.ts";
import type { Compose } from "./compose/read-compose.ts";
import { convertOperation } from "./convert-operation.ts";
import { writtenOperations, writtenReads } from "./custom-operations.ts";
import { dataOf, placeOfDataPath } from "./data-directory.ts";
import { convertMembership } from "./membership.ts";
import {
  commandValues,
  filledTexts,
  localValues,
  type PlaceValues,
  placeValues,
  withoutOutside,
} from "./place-values.ts";
import { addressesOf, runningPlaces } from "./running-nodes.ts";
import { compileStatement } from "./statements/compile-statement.ts";
import { defaultProtocol, type ProtocolName } from "./statements/protocol.ts";
import type {
  FileConfig,
  OperationConfig,
  ProgramConfig,
  RequestConfig,
  SystemConfig,
  TemplatesConfig,
  VersionConfig,
} from "./system-config.ts";
import type {
  LeaderRequest,
  RequestOperation,
  RequestText,
  SystemClient,
  SystemFile,
} from "./system-file.ts";
import { secretProblems } from "./system-secrets.ts";
import { askNames, placeNames, readNames, responseNames } from "./template-names.ts";
import { parseTimeouts } from "./timeouts.ts";

export type Context = {
  /** The base folder for a part's paths, because the part may come from a file that this one extends. */
  readonly folderOf: (path: Path) => string;
  readonly placeOf: SystemFile["placeOf"];
  /** Receives each mistake in a template, pattern or path. */
  readonly report: (finding: Diagnostic) => void;
  /** The `variant` object of templates. */
  readonly variant?: object | undefined;
  /** The variables of logins and journeys that the template at a path can use. */
  readonly namesAt?: (path: Path) => readonly string[];
  /** Describes the largest possible cluster. The role and zone of a node do not depend on the size. */
  readonly topology: Topology;
  readonly protocol?: ProtocolName | undefined;
};

/** Compiles the parts of a system file, and reports their mistakes. */
export class Converter {
  readonly #context: Context;
  readonly protocol: ProtocolName;
  readonly placeOf: Context["placeOf"];

  constructor(context: Context) {
    this.protocol = context.protocol ?? defaultProtocol;
    this.placeOf = context.placeOf;
    this.#context = context;
  }

  report(path: Path, problem: string, name: Path[number] = path.join(".")): void {
    this.#context.report({ path, message: `${name}: ${problem}` });
  }

  text(source: string | number | boolean, names: readonly string[], path: Path): Template {
    for (const cause of secretProblems(String(source)))
      this.#context.report({ path, message: `${path.join(".")}: ${cause}`, cause });
    const { variant, topology, namesAt } = this.#context;
    const { roles, zones } = topology;
    const labels = [...(roles ? ["role"] : []), ...(zones ? ["zone"] : [])];
    const constants = { ...(variant && { variant }), ...(roles && { roles }) };
    try {
      const known = [...names, ...labels, ...(namesAt?.(path) ?? [])];
      const compiled = compileTemplate(String(source), known, constants);
      const template: Template = (values) => compiled(withoutOutside(values, topology));
      if (!variablesIn(source).some((name) => labels.includes(name))) return template;
      return (values) => {
        const node = String(values["node"]);
        return template({ ...values, role: labelOf(roles, node), zone: labelOf(zones, node) });
      };
    } catch (error) {
      if (!(error instanceof TemplateError)) throw error;
      this.report(path, error.message);
      return () => null;
    }
  }

  texts(
    sources: TemplatesConfig | undefined,
    names: readonly string[],
    path: Path,
  ): Record<string, Template> {
    return mapValues(sources ?? {}, (source, name) => this.text(source, names, [...path, name]));
  }

  /** Compiles the templates at any depth of a value. */
  value(source: unknown, names: readonly string[], path: Path): Template {
    return compileNested(source, (text, at) => this.text(text, names, at), path);
  }

  containers(written: SystemConfig, compose: Compose | null): ContainerPlan {
    const { image, port, version = null } = written;
    const setup = written.setup === undefined ? [] : [written.setup].flat();
    const steps = setup.map((text, at) => this.text(text, placeNames, ["setup", at]));
    const described = this.container(written);
    const { path, size } = dataOf(written.data);
    const dataPath = path && this.text(path, placeNames, placeOfDataPath(written.data));
    const dataBytes = readBytes(size);
    const containerOf = (place: NodePlace): NodeContainer => ({
      ...(compose?.containers[place.node] ?? described(placeValues(place, port))),
      ...(dataPath && { dataPath: String(dataPath(placeValues(place, port))) }),
    });
    return {
      kind: "containers",
      ...(image === undefined && compose !== null
        ? compose.run
        : { images: this.images(image ?? []) }),
      port,
      containerOf,
      ...(written.versions && {
        versions: mapValues(written.versions, (version, name) =>
          this.version(version, ["versions", name], containerOf, port),
        ),
      }),
      ...(dataBytes !== null && { dataBytes }),
      setup: (place) =>
        steps.map((text, at) => ({
          place: this.placeOf(Array.isArray(written.setup) ? ["setup", at] : ["setup"]),
          script: String(text(commandValues(place, written))),
          withinMs: parseTimeouts(written.timeouts).setupMs,
        })),
      orders: this.commands(written.admin, "admin", (at: NodePlace) => commandValues(at, written)),
      spares: this.#context.topology.spares,
      membership: convertMembership(written, (key, source) => {
        const text = this.text(source, placeNames, [key]);
        const script = (place: NodePlace): string => String(text(placeValues(place, port)));
        return { place: this.placeOf([key]), script };
      }),
      logs: written.logs ?? [],
      ...(written.assertions === true && { hasAssertions: true }),
      version,
      client: this.clientPlace(written),
      isRestarted: compose?.isRestarted ?? written.restart === "always",
      ...(compose === null ? {} : { topology: compose.topology }),
      ...this.local(written),
    };
  }

  version(
    written: VersionConfig,
    path: Path,
    initialOf: ContainerPlan["containerOf"],
    port: number,
  ): Version {
    const changesOf = this.container(written, path);
    return {
      images: written.image === undefined ? null : this.images(written.image, [...path, "image"]),
      containerOf: (place) => {
        const [initial, changes] = [initialOf(place), changesOf(placeValues(place, port))];
        return {
          ...initial,
          command: changes.command ?? initial.command,
          user: changes.user ?? initial.user,
          env: { ...initial.env, ...changes.env },
          files: { ...initial.files, ...changes.files },
        };
      },
    };
  }

  local({ local, env }: SystemConfig): Pick<ContainerPlan, "localOf"> {
    if (local === undefined) return {};
    const command = this.text(local, [...placeNames, "addresses", "folder"], ["local"]);
    const envTexts = this.texts(env, placeNames, ["env"]);
    const workingFolder = this.#context.folderOf(["local"]);
    return {
      localOf: (place) => {
        const values = localValues(place);
        const own = { PATH: process.env["PATH"] ?? "", ...filledTexts(envTexts, values) };
        return { words: splitWords(String(command(values))), env: own, workingFolder };
      },
    };
  }

  running(places: readonly string[], { port, commands }: SystemConfig): RunningCluster {
    const addresses = addressesOf(places, port);
    const nodes = Object.keys(addresses);
    const values = (node: NodeName): PlaceValues => {
      const { host = "", port = 0 } = addresses[node] ?? {};
      return { ...placeValues({ node, nodes, ip: host }, port), address: `${host}:${port}` };
    };
    return { kind: "external", addresses, commands: this.commands(commands, "commands", values) };
  }

  /** Compiles the scripts that a schedule can run. `values` supplies what their templates can use. */
  commands<Target>(
    sources: Readonly<Record<string, string>> | undefined,
    key: "admin" | "commands" | "ready",
    values: (target: Target) => PlaceValues,
  ): Readonly<Record<string, CommandConfig<Target>>> {
    return mapValues(sources ?? {}, (source, name) => {
      const text = this.text(source, placeNames, [key, name]);
      const script = (target: Target): string => String(text(values(target)));
      return { place: this.placeOf([key, name]), script };
    });
  }

  images(
    written: ImageConfig | readonly ImageConfig[],
    path: Path = ["image"],
  ): readonly ImageSource[] {
    const images = [written].flat() as readonly ImageConfig[];
    return images.map((image) => imageSource(image, this.#context.folderOf(path)));
  }

  /** Null: client programs run on this machine. */
  clientPlace({ client }: SystemConfig): ContainerPlan["client"] {
    if (typeof client !== "object" || client.image === undefined) return null;
    const images = this.images(client.image, ["client", "image"]);
    const folder = this.#context.folderOf(["client", "command"]);
    return { images, folder, outside: filesOutside({ command: client.command, folder }) };
  }

  container(
    { command, user, env, files = {} }: VersionConfig,
    at: Path = [],
  ): (values: PlaceValues) => NodeContainer {
    const commandText =
      command === undefined ? null : this.text(command, placeNames, [...at, "command"]);
    const isScript = command?.includes("\n") === true;
    const envTexts = this.texts(env, placeNames, [...at, "env"]);
    const contents = mapValues(files, (file, path) => this.file([...at, "files", path], file));
    return (values) => {
      const text = commandText === null ? null : String(commandText(values));
      return {
        command: text === null ? null : isScript ? { script: text } : splitWords(text),
        prefersInit: true,
        user: user ?? null,
        env: filledTexts(envTexts, values),
        files: mapValues(contents, (content) => content(values)),
      };
    };
  }

  file(path: Path, written: FileConfig): (values: PlaceValues) => Uint8Array {
    const { from, template = false } = typeof written === "string" ? { from: written } : written;
    const bytes = this.read(from, path);
    if (!template) return () => bytes;
    const text = this.text(bytes.toString("utf8"), placeNames, path);
    return (values) => Buffer.from(String(text(values)));
  }

  tls(written: SystemConfig, compose: Compose | null): Tls | null {
    const { tls, port } = written;
    const nodes = runningPlaces(written);
    const isAsked = nodes?.some((place) => /^https:/i.test(place)) === true;
    if (tls === false || (tls === undefined && !isAsked)) return null;
    const { name, ...files } = typeof tls === "object" ? tls : {};
    const read = (key: keyof typeof files): Buffer | null => {
      const { [key]: file } = files;
      return file === undefined ? null : this.certificate(file, ["tls", key]);
    };
    const hosts = nodes === null ? {} : addressesOf(nodes, port);
    const services = compose?.topology.places;
    const nameOf = (node: NodeName): string =>
      name ?? hosts[node]?.host ?? services?.[node]?.aliases[0] ?? node;
    return { ca: read("ca"), cert: read("cert"), key: read("key"), nameOf };
  }

  certificate(file: string, path: Path): Buffer {
    const pem = this.read(file, path);
    try {
      const end = findExpiry(pem);
      if (end === null) return pem;
      this.report(path, `${file} expired on ${end.toUTCString()}`);
    } catch (error) {
      this.report(path, `${file} is not a PEM certificate: ${messageOf(error)}`);
    }
    return pem;
  }

  /** Reads a file relative to the file that names it. Reports a problem and returns no bytes if it is unreadable. */
  read(from: string, path: Path): Buffer {
    try {
      return readFileSync(resolve(this.#context.folderOf(path), from));
    } catch (error) {
      this.report(path, `cannot read ${from}: ${messageOf(error)}`, path[0]);
      return Buffer.alloc(0);
    }
  }

  client(written: SystemConfig): SystemClient {
    const { client, headers } = written;
    const requests = Object.fromEntries(writtenOperations(written));
    if (client !== undefined) {
      const operations = Object.keys(requests);
      const isShort = typeof client === "string";
      const program: ProgramConfig = isShort ? { command: client } : client;
      const { command, shared: isShared = false, outstanding = 1 } = program;
      const folder = this.#context.folderOf(isShort ? ["client"] : ["client", "command"]);
      const fields = { getsTimeout: program.sendTimeout, getsPause: program.sendPause };
      return { kind: "program", command, folder, operations, isShared, outstanding, ...fields };
    }
    return {
      kind: "http",
      headers: this.texts(headers, askNames, ["headers"]),
      reads: writtenReads(written).map((one, at) =>
        this.request(one, ["explore", "reads", at], readNames),
      ),
      operations: mapValues(requests, (one, f) => this.operation(one, ["operations", f])),
    };
  }

  operation(written: OperationConfig, path: Path): RequestOperation {
    return convertOperation(written, path, this);
  }

  request(
    { http = "", tcp, sql, redis, headers, body, form }: RequestConfig,
    path: Path,
    names: readonly string[] = askNames,
  ): RequestText {
    const source = sql ?? redis;
    if (source !== undefined)
      return { statement: compileStatement(source, names, [...path, sql ? "sql" : "redis"], this) };
    if (tcp !== undefined) return { line: this.text(tcp, names, [...path, "tcp"]) };
    if (form !== undefined && body !== undefined)
      this.report([...path, "form"], "expected either `body` or `form`, got both");
    const space = http.indexOf(" ");
    return {
      method: http.slice(0, space),
      path: this.text(http.slice(space + 1).trim(), names, [...path, "http"]),
      headers: this.texts(headers, names, [...path, "headers"]),
      body: body === undefined ? null : this.value(body, names, [...path, "body"]),
      ...(form !== undefined && { form: this.value(form, names, [...path, "form"]) }),
    };
  }

  leader(written: NonNullable<SystemConfig["leader"]>): LeaderRequest {
    const names = [...askNames, ...responseNames(written)];
    const [isLeader = null, term = null, shards = null] = (
      ["isLeader", "term", "shards"] as const
    ).map((key) =>
      written[key] === undefined ? null : this.text(written[key], names, ["leader", key]),
    );
    const place = this.placeOf(["leader"]);
    return { ...this.request(written, ["leader"]), place, isLeader, term, shards };
  }

  patterns(sources: readonly string[], key: string): RegExp[] {
    return sources.flatMap((source, at) => {
      try {
        return [new RegExp(source)];
      } catch (error) {
        this.report([key, at], `expected a regular expression: ${messageOf(error)}`, key);
        return [];
      }
    });
  }
}
