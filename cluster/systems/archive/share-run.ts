// Makes the copy of a run that `whitewater bundle` packs for other people.
import { isUtf8 } from "node:buffer";
import { createReadStream, createWriteStream, existsSync, lstatSync, statSync } from "node:fs";
import { chmod, lstat, mkdir, readFile, readlink, symlink, writeFile } from "node:fs/promises";
import { homedir, tmpdir } from "node:os";
import { basename, dirname, isAbsolute, join, relative, sep } from "node:path";
import { pipeline } from "node:stream/promises";
import { decodeText } from "porcupine-ts/internal";
import { parseDocument } from "yaml";
import { systemPathIn } from "../../../workloads/src/reader/named-system.ts";
import { parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import { isHistoryMasked, notedSecrets } from "../../interfaces/secrets/history-secrets.ts";
import { learnEnvironment } from "../../interfaces/secrets/secret-variables.ts";
import { hashed, hideSecretBytes, learnSecret, stars } from "../../interfaces/secrets/secrets.ts";
import type { SharedRun, ShareOptions } from "../../interfaces/shared-run.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { learnManifestSecrets } from "../kubernetes/read-manifests.ts";
import { hideDeclaredSecrets, learnNames, secretValue } from "../system-secrets.ts";
import { sha256 } from "./archived-system.ts";
import { findDependencies } from "./dependencies.ts";
import { hasOnlyExamples, hasPrivateKey, hasPrivateName, isHelmTemplate } from "./file-kinds.ts";
import { hideByName, learnFile, redactFile, secretPlaces } from "./redact.ts";
import { entriesIn, listSystemFiles, type SharedFiles } from "./shared-files.ts";
import { checksFolder } from "./stored-checks.ts";
import { lostReason, restoreFiles } from "./stored-files.ts";

/** The reports are not copied: they embed compressed data, so the caller writes them again from the copy. */
const recordings =
  "result.json repro.json nodes.json kubernetes.jsonl logs trace messages assertions".split(" ");
const inputs = ["workload.yaml", "schedule.yaml", checksFolder];
/** The limit for what is searched for secrets in one piece: a file, or one line of a history or trace. */
const pieceMebibytesMax = 64;
const settingsName = /(\.(conf|cnf|cfg|ini|properties)|Dockerfile|compose[\w.-]*\.ya?ml)$/;

/** Copies a run, with everything that it needs and without secrets. Evaluates nothing in the folder. */
export async function shareRun(options: ShareOptions): Promise<SharedRun> {
  const { runDir, systemDir, into, startedMs, signal } = options;
  const lost = [...restoreFiles(systemDir, "system"), ...restoreFiles(runDir, checksFolder)];
  const shared = listSystemFiles(systemDir, options.mebibytesMax);
  const { files, omitted } = shared;
  for (const name of lost.filter((name) => !files.has(name))) omitted.set(name, lostReason);
  for (const [name, path] of [...listed(runDir, inputs), ...listed(systemDir, ["system.yaml"])])
    files.set(name, path);
  const recorded = listed(runDir, recordings);
  if (existsSync(options.history)) recorded.push(["history.jsonl", options.history]);
  for (const [, path] of [...files, ...recorded.filter(([name]) => !name.endsWith(".jsonl"))])
    refuseLarge(path, lstatSync(path).size);
  const variables = hideDeclaredSecrets(systemDir);
  for (const secret of notedSecrets(runDir) ?? []) learnSecret(secret);
  await learnSecrets(shared);
  if (options.allowUnknownSecrets !== true) await refuseUnknownSecrets(options, shared, variables);
  const masked = new Map<string, string>();
  const [changed, settings]: [string[], string[]] = [[], []];
  const links = new Map<string, string>();
  for (const [name, path] of files) {
    signal.throwIfAborted();
    const to = join(into, name);
    const stats = await lstat(path);
    await mkdir(stats.isDirectory() ? to : dirname(to), { recursive: true });
    if (stats.isSymbolicLink()) {
      const target = await readlink(path);
      if (staysInside(name, target)) links.set(to, target);
      else omitted.set(name, "a link that may lead out of its folder");
    }
    if (!stats.isFile()) continue;
    const written = await readFile(path);
    const bytes = publicInput(name, written, path.startsWith(join(systemDir, sep)), shared);
    if (bytes === null) {
      omitted.set(name, "private");
      continue;
    }
    await writeFile(to, bytes);
    await chmod(to, stats.mode & 0o777);
    const isMasked =
      wasMasked(name, shared) || (bytes !== written && masksIn(bytes) > masksIn(written));
    if (isMasked) masked.set(name, sha256(bytes));
    const isStored = [runDir, systemDir].some((folder) => path.startsWith(join(folder, sep)));
    if (stats.mtimeMs > startedMs && !isStored) changed.push(name);
    const isUsed = shared.required.has(name) || shared.contexts.includes(dirname(name));
    const isSetting =
      (isUsed && settingsName.test(name)) || /^checks\/.*\.([cm]?[jt]s|py|sh)$/.test(name);
    if (isSetting && bytes.length < 4096) settings.push(name);
  }
  // Links come last, so that nothing is written through one. A link with copied entries is a folder by now.
  for (const [to, target] of links) if (!existsSync(to)) await symlink(target, to);
  for (const [name, path] of recorded) await copyRecording(path, join(into, name), signal);
  const unset = await writeContents(into, shared, masked);
  if (shared.contents !== null) masked.delete("system.yaml"); // the run reads the files in system/
  return {
    variables: [...new Set([...variables, ...unset])],
    masked: [...masked.keys()],
    omitted: Object.fromEntries(omitted),
    ...findDependencies(into, shared),
    contexts: [...new Set(shared.contexts)],
    changed,
    settings,
  };
}

function listed(folder: string, names: readonly string[]): [name: string, path: string][] {
  return names
    .flatMap((name) => [name, ...entriesIn(join(folder, name)).map((inner) => join(name, inner))])
    .map((name): [string, string] => [name, join(folder, name)])
    .filter(([, path]) => existsSync(path));
}

/** Package managers link to `../PACKAGE/FILE`. A later `..` could follow another link, and so lead anywhere. */
function staysInside(name: string, target: string): boolean {
  const [top] = name.split(sep);
  const isDirect = !isAbsolute(target) && !/(^|\/)(?!\.\.\/)[^/]+\/+\.\.(\/|$)/.test(target);
  return isDirect && join(dirname(name), target).startsWith(`${top}${sep}`);
}

/** The folders above a build context say nothing about the kind of its files. */
function nameInContext(name: string, { contexts }: SharedFiles): string {
  return relative(contexts.find((context) => name.startsWith(context + sep)) ?? "", name);
}

function refuseLarge(what: string, bytes: number): void {
  if (bytes <= pieceMebibytesMax * 2 ** 20) return;
  throw new InputError(
    `${what} is larger than ${pieceMebibytesMax} MiB, which is too large to search for secrets. Move the file away, and send it separately. A lower --context-limit also leaves out a file that is outside the run's folder`,
  );
}

/** A secret that one file reveals may appear without a name in another. */
async function learnSecrets(shared: SharedFiles): Promise<void> {
  const { files, originals, contents } = shared;
  learnNames(contents?.variables);
  const own = [...files].filter(([name]) => !hasOnlyExamples(nameInContext(name, shared)));
  const masked = originals.filter((path) => !hasOnlyExamples(basename(path)));
  for (const path of new Set([...own.map(([, path]) => path), ...masked])) {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() !== true || stats.size > 2 ** 20) continue;
    const text = await readFile(path, "utf8");
    if (text.includes("\0")) continue;
    const lines = text.replace(/["'\r]/g, "").split("\n");
    const isYaml = /\.ya?ml$/.test(path) && !isHelmTemplate(text);
    learnNames(isYaml ? parseYamlSource(path, text).value : lines);
    if (originals.includes(path)) learnManifestSecrets(text);
    learnFile(basename(path), text);
    // Compose secrets have one value in each file.
    if (originals.includes(path) && /^[^\s=]+=*\s*$/.test(text)) learnSecret(text.trim());
  }
  // Client programs and custom checks inherit the environment, and may print it.
  learnEnvironment();
}

/** Throws an `InputError` if the run had a secret whose value is no longer available. */
async function refuseUnknownSecrets(
  { runDir, systemDir, history }: ShareOptions,
  { contents, originals }: SharedFiles,
  declared: readonly string[],
): Promise<void> {
  const ofCompose = Object.entries(contents?.variables ?? {}).filter(([, value]) => value === null);
  const isNoted = notedSecrets(runDir) !== null || isHistoryMasked(runDir, history);
  const unknown = [...new Set([...declared, ...(isNoted ? [] : ofCompose.map(([name]) => name))])]
    .filter((name) => !(declared.includes(name) ? secretValue(name) : process.env[name]))
    .map((name) => `${name}: set this environment variable to the value that the run used`);
  if (!isNoted) {
    const gone = originals.filter(
      (path) => !path.startsWith(join(systemDir, sep)) && !existsSync(path),
    );
    unknown.push(...gone.map((path) => `${path}: restore this file`));
    // A built-in system has no such file.
    const system = await readFile(join(systemDir, "system.yaml"), "utf8").catch(() => "");
    if (["auth", "users"].some((key) => parseDocument(system).has(key)))
      unknown.push("auth: the login token is unknown; repeat the run");
  }
  if (unknown.length === 0) return;
  const head = "the history or the inputs may hold secrets that Whitewater cannot recognize:";
  const advice = "To pack the run anyway, pass --allow-unknown-secrets and review the archive.";
  throw new InputError(`${[head, ...unknown].join("\n  ")}\n${advice}`);
}

/** Null if the whole file must be left out. */
function publicInput(
  name: string,
  written: Buffer,
  isStored: boolean,
  shared: SharedFiles,
): Buffer | null {
  const own = nameInContext(name, shared);
  const isKubernetes = isStored && shared.isKubernetes;
  if ((!isStored && hasPrivateName(own)) || hasPrivateKey(own, written, isKubernetes)) return null;
  // Only rendering the chart would show which of the values that the user restored are secrets.
  const maskedHash = shared.contents?.hidden[relative("system", name)];
  if (isKubernetes && maskedHash !== undefined && maskedHash !== sha256(written)) return null;
  const isYaml = /\.ya?ml$/.test(name);
  const known = hideSecretBytes(written, secretPlaces(own));
  // A replacement would break a binary file.
  if (!isYaml && written.includes(0)) return known.equals(written) ? written : null;
  if (hasOnlyExamples(own)) return known.equals(written) ? written : known;
  // Latin-1 keeps the bytes of any other encoding.
  const encoding = isYaml || isUtf8(written) ? "utf8" : "latin1";
  const decode = (bytes: Buffer) => (isYaml ? decodeText(bytes) : bytes.toString(encoding));
  // The user may have restored the secrets in order to repeat the run.
  const isRestorable = (isYaml || name.endsWith(".json")) && wasMasked(name, shared);
  const text = decode(isRestorable ? hideByName(written, "yaml") : isYaml ? written : known);
  // In any other file, a path may be one inside a container. Containers have a /root too.
  const hasHostPaths = isYaml && isStored;
  const redacted = redactFile(own, hasHostPaths ? withLocalPaths(name, text, shared) : text);
  if (wasMasked(name, shared) && !redacted.includes("***")) return null;
  const result = hasHostPaths && homedir() !== "/root" ? withoutHome(redacted) : redacted;
  return result === decode(written) ? written : Buffer.from(result, encoding);
}

function withLocalPaths(
  name: string,
  text: string,
  { contents, top, files, omitted }: SharedFiles,
): string {
  const hasImage = files.has("image/Dockerfile") || omitted.has("image");
  const document = parseDocument(text);
  const bin = name === "system.yaml" ? String(document.get("bin")) : "";
  if (name === "workload.yaml" || (name === "system.yaml" && hasImage) || isAbsolute(bin)) {
    const system = contents === null ? "./system.yaml" : `./system/${contents.systemFile}`;
    document.commentBefore = null; // it has a command for this machine
    if (isAbsolute(bin)) document.set("bin", `./system/${basename(bin)}`);
    else if (name === "system.yaml") document.set("image", { build: "./image" });
    else if (systemPathIn(document.toJS()) !== undefined) document.set("system", system);
    return document.toString({ lineWidth: 0 });
  }
  // Anywhere else, the same path could also be one inside a container.
  const isOfHost = [homedir(), tmpdir()].some((folder) =>
    join(top, sep).startsWith(join(folder, sep)),
  );
  if (contents === null || !isOfHost || top === "/root") return text;
  const local = `./${join(relative(dirname(name), "system"), sep)}`;
  return text.replaceAll(join(top, sep), local === ".//" ? "./" : local);
}

function wasMasked(name: string, { contents }: SharedFiles): boolean {
  return contents?.hidden[relative("system", name)] !== undefined;
}

function masksIn(bytes: Buffer): number {
  return bytes.toString("latin1").split("***").length;
}

function withoutHome(text: string): string {
  const home = homedir().replace(/[^\w/]/g, "\\$&");
  return home.length < 2 ? text : text.replace(new RegExp(`${home}(?![\\w-])`, "g"), "~");
}

/** Histories and traces can be larger than a string, so they are copied line by line. */
async function copyRecording(path: string, to: string, signal: AbortSignal): Promise<void> {
  if (!(await lstat(path)).isFile()) return;
  await mkdir(dirname(to), { recursive: true });
  const mask = basename(to) === "history.jsonl" ? hashed : stars;
  const redact = (text: string): string => withoutHome(redactFile(basename(path), text, mask));
  if (!path.endsWith(".jsonl")) return writeFile(to, redact(await readFile(path, "utf8")));
  // One search of many lines is much faster, and usually finds nothing.
  const redactLines = (text: string): string =>
    redact(text) === text ? text : text.replace(/[^\n]+/g, redact);
  async function* lines(): AsyncGenerator<string> {
    let partial = "";
    for await (const chunk of createReadStream(path, "utf8")) {
      const end = chunk.lastIndexOf("\n") + 1;
      if (end > 0) yield redactLines(partial + chunk.slice(0, end));
      partial = end > 0 ? chunk.slice(end) : partial + chunk;
      refuseLarge(`a line of ${path}`, partial.length);
    }
    yield redactLines(partial);
  }
  await pipeline(lines, createWriteStream(to), { signal });
}

/** Writes `system.json`, which makes `run` list what is still missing. Returns the Compose variables that have no value. */
async function writeContents(
  into: string,
  shared: SharedFiles,
  masked: ReadonlyMap<string, string>,
): Promise<string[]> {
  const { contents, contexts, omitted } = shared;
  if (contents === null) return [];
  const variables = mapValues(contents.variables, (value, name) => {
    const line = `${name}=${value}`;
    return withoutHome(redactFile("", line)) === line ? value : null;
  });
  // An image may build without a file of its context, so such a file does not stop the run.
  const needed = (entries: ReadonlyMap<string, string>) => {
    const required = [...entries].filter(([name]) => shared.required.has(name));
    return Object.fromEntries(required.map(([name, value]) => [relative("system", name), value]));
  };
  const isBuilt = contexts.includes("image") || omitted.has("image");
  const otherImage = isBuilt ? "{ build: run/image }" : contents.otherImage;
  const [hidden, lacks] = [needed(masked), needed(omitted)];
  const environment = mapValues(contents.environment ?? {}, (value, name) =>
    variables[name] === null ? null : value,
  );
  const written = { ...contents, otherImage, variables, environment, hidden, lacks, contexts };
  await writeFile(join(into, "system.json"), `${JSON.stringify(written, null, 2)}\n`);
  return Object.keys(variables).filter((name) => variables[name] === null);
}
