import { resolve } from "node:path";
import { Readable } from "node:stream";
import { pack } from "tar-fs";
import { pack as packEntries } from "tar-stream";
import type { ImageBuild } from "../../../interfaces/image-build.ts";
import { buildContextEntries } from "../../../interfaces/utilities/build-context.ts";
import { quotable } from "../../../interfaces/utilities/plain-text.ts";
import { findLogins } from "../settings/find-login.ts";
import { findProxies } from "../settings/find-proxies.ts";
import { type Engine, isPodman } from "./engine.ts";
import { reasonOf } from "./engine-error.ts";
import { buildImage, requireBuilt } from "./image-store.ts";
import type { Progress } from "./node-image.ts";

type Job = Progress & { readonly name: string };

/** What `docker build` prints when it cannot use BuildKit, and why that is. */
const withoutBuildKit: readonly (readonly [printed: RegExp, reason: string])[] = [
  [/buildx component is missing/, "the docker command has no buildx plugin"],
  [/buildkit not supported by daemon/, "the Docker daemon does not support it"],
  [/\/library\/sha256:[\da-f]{64}/, "it does not accept an image id after FROM"],
];
/** How the legacy builder rejects syntax that only BuildKit knows. */
const needsBuildKit = /requires BuildKit|failed to parse platform|unknown (?:flag|instruction)/i;
const inlineName = ".whitewater.Dockerfile";
const errorLinesMax = 5;

/**
 * Builds a user's Dockerfile and returns the image id. It uses BuildKit, as `docker build` and Compose do. BuildKit needs
 * a session that only the `docker` command provides, so without that command the engine's own builder is used.
 */
export async function buildFolder(engine: Engine, source: ImageBuild, job: Job): Promise<string> {
  const obstacle = (await findObstacle(engine)) ?? (await runDockerBuild(engine, source, job));
  if (obstacle === null) return requireBuilt(engine, job.name);

  const { build, dockerfileInline, network, secrets = {}, contexts = {}, ...options } = source;
  const advice =
    `BuildKit is not used because ${obstacle}. Make \`docker buildx build\` work for this Dockerfile, ` +
    "or build the image yourself and name it in `image`";
  if (Object.keys({ ...secrets, ...contexts }).length > 0) {
    throw new Error(`build secrets and additional contexts require BuildKit. ${advice}`);
  }
  job.onProgress(`building without BuildKit because ${obstacle}`);
  const dockerfile =
    dockerfileInline === undefined ? (options.dockerfile ?? "Dockerfile") : inlineName;
  const registryconfig = await findLogins(job.onProgress);
  try {
    return await buildImage(engine, packBuildFolder(build, dockerfile, dockerfileInline), {
      ...options,
      ...(network !== undefined && { networkmode: network }),
      dockerfile,
      registryconfig,
      name: job.name,
      signal: job.signal,
    });
  } catch (error) {
    if (!needsBuildKit.test(reasonOf(error))) throw error;
    const reason = reasonOf(error).replace(/\. Refer to .*/s, "");
    throw new Error(`${reason}. ${advice}`, { cause: error });
  }
}

async function findObstacle(engine: Engine): Promise<string | null> {
  if (/^(?:0|false)$/i.test(process.env["DOCKER_BUILDKIT"] ?? "")) return "DOCKER_BUILDKIT is 0";
  // Podman's own builder knows BuildKit's syntax, and buildx would leave a builder container behind.
  return (await isPodman(engine)) ? "the engine is Podman" : null;
}

/** Null when the image is built. Otherwise the reason why BuildKit is not available. Throws if the build fails. */
async function runDockerBuild(
  engine: Engine,
  source: ImageBuild,
  { name, signal }: Job,
): Promise<string | null> {
  const { address, namedBy, context = "default" } = engine.endpoint;
  const { flags, env } = optionsOf(source, address);
  const { execa } = await import("execa");
  const over = new AbortController();
  const build = execa(
    "docker",
    ["build", "--progress=plain", `--tag=${name}`, ...flags, source.build],
    {
      env: {
        ...env,
        ...(namedBy === "" && { DOCKER_HOST: address }),
        DOCKER_BUILDKIT: "1",
        // Each context has a builder of its name. Other builders do not put the image into the engine.
        BUILDX_BUILDER: context,
        // Attestations would give an unchanged image a new id in every run.
        BUILDX_NO_DEFAULT_ATTESTATIONS: "1",
      },
      input: source.dockerfileInline ?? "",
      cancelSignal: AbortSignal.any([signal, over.signal]),
      reject: false,
    },
  );
  const { failed, code, exitCode, stderr } = await engine
    .whileAnswering(build)
    .finally(() => over.abort());
  signal.throwIfAborted();
  if (!failed) return null;
  if (code === "ENOENT") return "the docker command is not installed";
  const obstacle = withoutBuildKit.find(([printed]) => printed.test(stderr))?.[1];
  if (obstacle !== undefined) return obstacle;
  // Never execa's message: it repeats the arguments, which may hold passwords.
  throw new Error(`docker build failed (${code ?? `exit code ${exitCode}`}): ${causeIn(stderr)}`);
}

function optionsOf(source: ImageBuild, address: string) {
  const { build, dockerfile, dockerfileInline, target, platform, network } = source;
  const { args = {}, secrets = {}, contexts = {} } = source;
  // Secret values go through the environment, because other users can read a command line.
  const env: Record<string, string> = {};
  const secretFlags = Object.entries(secrets).map(([id, secret], index) => {
    const variable = `WHITEWATER_BUILD_SECRET_${index}`;
    if ("value" in secret) env[variable] = secret.value;
    const fields = [`id=${id}`, "file" in secret ? `src=${secret.file}` : `env=${variable}`];
    return `--secret=${fields.map((field) => `"${field.replaceAll('"', '""')}"`).join(",")}`;
  });
  const file = dockerfileInline === undefined ? dockerfile && resolve(build, dockerfile) : "-";
  const flags = [
    ...Object.entries({ file, target, platform, network }).flatMap(([flag, value]) =>
      value ? [`--${flag}=${value}`] : [],
    ),
    ...Object.entries({ ...findProxies(address), ...args }).map(([key, value]) =>
      process.env[key] === value ? `--build-arg=${key}` : `--build-arg=${key}=${value}`,
    ),
    ...Object.entries(contexts).map(([key, place]) => `--build-context=${key}=${place}`),
    ...secretFlags,
  ];
  return { flags, env };
}

/** The failed step, its last output, and the error. Without a failed step, the last lines. */
function causeIn(stderr: string): string {
  const lines = stderr.split("\n").map((line) => quotable(line).trim());
  const step = lines.flatMap((line) => /^(#\d+ )ERROR/.exec(line)?.[1] ?? []).at(0);
  const relevant =
    step === undefined
      ? lines.filter((line) => !/^(?:#\d+ |-*$|View build details)/.test(line))
      : lines
          .filter((line) => line.startsWith(step))
          .map((line) => line.replace(/^#\d+ (?:[\d.]+ )?/, ""));
  const [first, ...rest] = relevant.filter((line) => !line.startsWith("sha256:"));
  return [first, ...rest.slice(-errorLinesMax)].join(" | ");
}

/**
 * Packs a build context as `docker build` does, honoring `.dockerignore`. dockerode matches those patterns against absolute
 * paths, where they match nothing. Passes on errors from listing a folder.
 */
function packBuildFolder(
  folder: string,
  dockerfile = "Dockerfile",
  /** Added to the archive as `dockerfile`. */
  dockerfileText?: string,
): NodeJS.ReadableStream {
  const entries = buildContextEntries(folder, dockerfile);
  const archive = packEntries();
  if (dockerfileText !== undefined) archive.entry({ name: dockerfile }, dockerfileText);
  // Not strict: sockets and pipes are left out.
  return Readable.from(pack(folder, { pack: archive, entries, ignore: () => true, strict: false }));
}
