import { existsSync } from "node:fs";
import { posix } from "node:path";
import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import { findSchemaProblems } from "../../../workloads/src/yaml/schema-problems.ts";
import { isMapping, listIn, type Mapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type { ContainerSettings, ImageSource, NodeContainer } from "../../interfaces/container.ts";
import { isSecretName } from "../../interfaces/secrets/secret-names.ts";
import { addSecret } from "../../interfaces/secrets/secrets.ts";
import { learnNames } from "../system-secrets.ts";
import { imageOf } from "./build.ts";
import { type ComposeSource, pairsOf } from "./compose-source.ts";
import type { Variables } from "./fill-variables.ts";
import { readGrantedFiles } from "./granted-files.ts";
import { limitsOf, refuseReplicas } from "./limits.ts";
import { readMounts } from "./mounts.ts";
import { readEnvFile, readRawEnvFile } from "./read-env-file.ts";
import { type Restart, restartOf } from "./restart.ts";
import { idleKeys, refusedKeys, serviceSchema } from "./service-keys.ts";

/** A Compose service as a container. Its network and start order are read elsewhere. */
export type Service = {
  readonly name: string;
  /** The service's definition, without the ignored keys. */
  readonly written: Mapping;
  readonly image: ImageSource;
  readonly container: NodeContainer;
  readonly restart: Restart;
};

/** Other capabilities could let a store change its node's packet rules, or this machine. */
const harmlessCapabilities =
  /^(CAP_)?(IPC_LOCK|SYS_NICE|SYS_RESOURCE|SYS_PTRACE|NET_RAW|NET_BIND_SERVICE|CHOWN|DAC_OVERRIDE|FOWNER|FSETID|KILL|SETGID|SETUID|SETPCAP|SYS_CHROOT|AUDIT_WRITE|SETFCAP|MKNOD)$/i;

/** Reports the service's problems to `source`. The result is usable only if there are none. */
export function convertService(
  source: ComposeSource,
  name: string,
  ignored: readonly string[],
  isApplication = false,
): Service {
  const path = ["services", name];
  const all = source.names(...path).filter((key) => key !== "profiles" && !ignored.includes(key));
  const idle = idleKeys.filter((key) => !(isApplication && key.startsWith("stop_")));
  // Nearly every application has these keys, and no run needs them.
  const unsaid = isApplication ? ["ports", "expose", "develop"] : [];
  for (const key of all)
    if (idle.includes(key) && !unsaid.includes(key)) source.noteUnused([...path, key]);
  // An unset variable is harmless in an ignored key.
  const keys = all.filter((key) => !idle.includes(key));
  const written = Object.fromEntries(keys.map((key) => [key, source.read(...path, key)]));
  for (const finding of findSchemaProblems(written, serviceSchema)) {
    source.refuse([...path, ...finding.path], finding.message);
  }
  for (const [key, why] of Object.entries(refusedKeys)) {
    if (isEmpty(written[key])) continue;
    if (key === "extra_hosts" && isThisMachine(written[key])) {
      source.note([...path, key], `${key} is ignored: nodes do not need access to the host`);
      continue;
    }
    const advice = `to run without it, write \`ignore: [${key}]\` in the system file`;
    source.refuse([...path, key], `${key}: ${why}; ${advice}`);
  }
  learnNames([written, { name: source.names("services") }]);
  if (!isApplication) refuseReplicas(source, written, path);
  const { user, working_dir: workingFolder, entrypoint, init, platform } = written;
  return {
    name,
    written,
    image: {
      ...imageOf(source, written, path),
      ...(platform ? { platform: String(platform) } : {}),
    },
    restart: restartOf(source, written, path, isApplication),
    container: {
      command: written["command"] == null ? null : wordsOf(written["command"]),
      user: user === undefined ? null : String(user),
      env: environmentOf(source, written, path),
      ...storageOf(source, written, path),
      ...(entrypoint == null ? {} : { entrypoint: wordsOf(entrypoint) }),
      ...(init === undefined ? {} : { hasInit: init === true }),
      ...(workingFolder === undefined ? {} : { workingFolder: String(workingFolder) }),
      ...limitsOf(source, written, path),
      ...capabilitiesOf(source, written, path),
    },
  };
}

function isEmpty(value: unknown): boolean {
  return !value || (typeof value === "object" && Object.keys(value).length === 0);
}

/** `host.docker.internal` and similar. Many files define it, but few stores use it. */
function isThisMachine(hosts: unknown): boolean {
  const addresses = isMapping(hosts) ? Object.values(hosts) : listIn(hosts);
  return addresses.every((address) => /(^|[:=])host-gateway$/.test(String(address)));
}

function wordsOf(written: unknown): string[] {
  return Array.isArray(written) ? written.map(String) : splitCommand(String(written));
}

/** `environment` overrides the files, and a later file overrides an earlier one. */
function environmentOf(
  source: ComposeSource,
  { environment, env_file: files = [] }: Mapping,
  path: Path,
): NodeContainer["env"] {
  const pairs = pairsOf(environment);
  const own = source.withValues(pairs, [...path, "environment"]);
  const ownByName = new Map(Object.entries(own));
  const fromFiles = new Map<string, string>();
  for (const [at, entry] of [files].flat().entries()) {
    const { path: file, required = true, format } = isMapping(entry) ? entry : { path: entry };
    const place = [...path, "env_file", at];
    if (format !== undefined && format !== "raw") {
      source.refuse([...place, "format"], `format: expected raw, got ${format}`);
    }
    if (required === false && !existsSync(source.resolve(String(file), place))) continue;
    const text = source.readNamed(String(file), place, { holds: "variables" })?.toString() ?? "";
    const lookUp: Variables = (name) => source.variable(name) ?? ownByName.get(name);
    const read = format === "raw" ? readRawEnvFile : readEnvFile;
    const variables = source.trying(() => read(text, lookUp, fromFiles), place);
    for (const [name, value] of variables ?? []) fromFiles.set(name, value);
  }
  // A name without a value also removes what a file has set.
  for (const name of Object.keys(pairs)) fromFiles.delete(name);
  const env = { ...Object.fromEntries(fromFiles), ...own };
  learnNames(env);
  for (const [name, value] of Object.entries(env)) if (isSecretName(name)) addSecret(value);
  return env;
}

/** Files are copied into a container before it starts, whereas Compose mounts them on top of its other mounts. */
function storageOf(
  source: ComposeSource,
  written: Mapping,
  path: Path,
): Pick<NodeContainer, "files"> & ContainerSettings {
  const granted = readGrantedFiles(source, written, path);
  const mounts = readMounts(source, written["volumes"], [...path, "volumes"]);
  const inMemory = [...mounts.inMemory, ...[written["tmpfs"] ?? []].flat().map(String)];
  const disks = { ...mounts.disks };
  const mounted = [
    ...Object.keys(disks),
    ...inMemory.map((entry) => entry.replace(/\/?(:.*)?$/, "")),
  ];
  for (const file of [...Object.keys(granted.files), ...mounts.copies.map(({ to }) => to)]) {
    const [folder] = mounted
      .filter((folder) => `${file}/`.startsWith(`${folder}/`))
      .sort((a, b) => b.length - a.length);
    if (folder === undefined) continue;
    const [disk, parent] = [disks[folder], posix.dirname(file)];
    if (disk?.isReadOnly) {
      disks[folder] = { ...disk, isReadOnly: false };
      source.note(
        [...path, "volumes"],
        `volumes: ${folder} is writable, because ${file} is copied into it`,
      );
    } else if (disk === undefined && parent !== folder) {
      // The tmpfs would hide the copy, as `tmpfs: /run` would hide /run/secrets.
      disks[parent] = { name: `of ${path.join(" ")} ${parent}`, isEmpty: true };
    } else if (disk === undefined) {
      const key = "tmpfs" in written ? "tmpfs" : "volumes";
      source.refuse(
        [...path, key],
        `the tmpfs ${folder} would hide ${file}: move the file to a subfolder`,
      );
    }
  }
  return { ...granted, ...mounts, disks, inMemory };
}

function capabilitiesOf(
  source: ComposeSource,
  { cap_add: asked }: Mapping,
  path: Path,
): ContainerSettings {
  const capabilities = listIn(asked).map(String);
  const refused = capabilities.filter((name) => !harmlessCapabilities.test(name));
  if (refused.length > 0) {
    const message = `cap_add: ${refused.join(", ")} is ignored, because it would let a node change the host or undo faults`;
    source.note([...path, "cap_add"], message);
  }
  return { capabilities: capabilities.filter((name) => !refused.includes(name)) };
}

const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t" };
const part =
  /\\.|'(?<single>[^']*)'?|"(?<double>(?:[^"\\]|\\.)*)"?|(?<space>[ \t\r\n]+)|(?<operator>[;&|<>])|`[^`]*`|\$\([^)]*\)|./gsu;

/**
 * Splits the string form of `command` or `entrypoint` as Compose does. No shell is involved: a backslash also escapes
 * inside double quotes, and an unquoted `;`, `&`, `|`, `<` or `>` ends the command.
 */
function splitCommand(text: string): string[] {
  const words: string[] = [];
  let word: string | null = null;
  for (const { 0: whole, groups = {} } of text.matchAll(part)) {
    const { single, double, space, operator } = groups;
    if (operator !== undefined) {
      // The 2 of `2>file` belongs to the redirection.
      if (operator === ">" && /^\d/.test(word ?? "")) word = null;
      break;
    }
    if (space === undefined) {
      word = (word ?? "") + (single ?? withoutEscapes(double ?? whole));
    } else if (word !== null) {
      words.push(word);
      word = null;
    }
  }
  return word === null ? words : [...words, word];
}

function withoutEscapes(text: string): string {
  return text.replaceAll(/\\(.)/gsu, (_, letter: string) => escapes[letter] ?? letter);
}
