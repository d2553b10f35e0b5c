import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import type { ImageInspectInfo, RegistryConfig } from "dockerode";
import { pack } from "tar-stream";
import { findLogin } from "../settings/find-login.ts";
import { findProxies } from "../settings/find-proxies.ts";
import type { Engine } from "./engine.ts";
import { statusOf } from "./engine-error.ts";

/** Architecture aliases that the engine accepts. */
const architectures = new Map([
  ["x86_64", "amd64"],
  ["x86-64", "amd64"],
  ["aarch64", "arm64"],
  ["i386", "386"],
]);

type ImageInfo = Pick<ImageInspectInfo, "Os" | "Architecture">;

/** The id of an image that the engine has, or null. With `platform`, the image must have that variant. */
export async function findImage(
  engine: Engine,
  name: string,
  platform = "",
): Promise<string | null> {
  try {
    const image = await engine.getImage(name).inspect();
    const asked = platform.toLowerCase().split("/");
    const parts = asked.map((part) => architectures.get(part) ?? part);
    const fits = ({ Os, Architecture }: ImageInfo): boolean =>
      parts.slice(0, 2).every((part) => ["", Os, Architecture].includes(part));
    // The id of a variant is the digest of its manifest, from which the engine cannot create a container.
    return fits(image) || fits(await inspectVariant(engine, name, parts)) ? image.Id : null;
  } catch (error) {
    if (statusOf(error) === 404) return null;
    throw error;
  }
}

/**
 * The containerd image store keeps several variants under one name, and describes the native one by default. Engines
 * before API 1.49 ignore the parameter. dockerode's `inspect` sends no query.
 */
function inspectVariant(
  engine: Engine,
  name: string,
  parts: readonly string[],
): Promise<ImageInfo> {
  const [os, architecture, variant] = parts.length === 1 ? ["linux", ...parts] : parts;
  const call = {
    path: `/images/${name}/json?`,
    method: "GET",
    options: { platform: { os, architecture, variant } },
    statusCodes: { 200: true },
  };
  return new Promise((resolve, reject) => {
    engine.modem.dial(call, (error, info) => (error ? reject(error) : resolve(info as ImageInfo)));
  });
}

type ProgressLine = {
  readonly stream?: string;
  readonly errorDetail?: { readonly message?: string };
  /** Deprecated since API 1.48. */
  readonly error?: string;
};

/** Reads the engine's progress stream to its end, and rejects with any error that it reports. */
export function untilFinished(engine: Engine, stream: NodeJS.ReadableStream): Promise<void> {
  return new Promise((resolve, reject) => {
    engine.modem.followProgress(stream, (error: Error | null, lines: readonly ProgressLine[]) => {
      const failure = error === null ? failureIn(lines) : error;
      if (failure === null) resolve();
      else reject(failure);
    });
  });
}

/** For a failed build command, the engine's error has only the command and its status. The cause is in earlier lines. */
function failureIn(lines: readonly ProgressLine[]): Error | null {
  const failed = lines.find((line) => (line.errorDetail ?? line.error) !== undefined);
  if (failed === undefined) return null;
  const error = failed.errorDetail?.message ?? failed.error ?? "Docker gave no reason";
  const status = /returned a non-zero code: (\d+)$/.exec(error)?.[1];
  if (status === undefined) return new Error(error);
  const output = lines.map(({ stream = "" }) => stripVTControlCharacters(stream).trim());
  const last = output.filter((text) => text !== "").slice(-3);
  return new Error(`a build step exited with code ${status}: ${last.join(" | ")}`);
}

/** Builds and tags an image through the engine's API, which uses the legacy builder. Returns its id. */
export async function buildImage(
  engine: Engine,
  context: NodeJS.ReadableStream,
  {
    name,
    args = {},
    signal,
    ...options
  }: {
    readonly name: string;
    readonly args?: Readonly<Record<string, string>>;
    readonly dockerfile?: string;
    readonly target?: string;
    readonly platform?: string;
    readonly networkmode?: string;
    /** Credentials for `FROM`, by registry. */
    readonly registryconfig?: RegistryConfig;
    readonly signal: AbortSignal;
  },
): Promise<string> {
  const stream = await engine.buildImage(context, {
    ...options,
    t: name,
    buildargs: { ...findProxies(engine.endpoint.address), ...args },
    forcerm: true,
    abortSignal: signal,
  });
  await untilFinished(engine, stream);
  return requireBuilt(engine, name);
}

/** A build context that has only a Dockerfile. */
export function packDockerfile(text: string): NodeJS.ReadableStream {
  const context = pack();
  context.entry({ name: "Dockerfile" }, text);
  context.finalize();
  return Readable.from(context);
}

/** A short, stable name for whatever `text` describes. */
export function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}

/** The id of an image whose build has succeeded. */
export async function requireBuilt(engine: Engine, name: string): Promise<string> {
  const id = await findImage(engine, name);
  if (id === null) throw new Error("the build produced no image");
  return id;
}

/** Pulls the image with the user's credentials for its registry, and returns its id. */
export async function pullImage(
  engine: Engine,
  name: string,
  {
    signal,
    onProgress,
    ...asked
  }: {
    readonly platform?: string;
    readonly signal: AbortSignal;
    readonly onProgress: (line: string) => void;
  },
): Promise<string> {
  onProgress(`pulling ${name}`);
  const login = await findLogin(name, onProgress);
  const options = {
    ...asked,
    abortSignal: signal,
    ...(login === null ? {} : { authconfig: login }),
  };
  await untilFinished(engine, await engine.pull(name, options));
  const id = await findImage(engine, name, asked.platform);
  if (id === null) throw new Error("the registry returned no image");
  return id;
}
