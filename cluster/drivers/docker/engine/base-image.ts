import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Engine } from "./engine.ts";
import { engineError } from "./engine-error.ts";
import { findImage, untilFinished } from "./image-store.ts";

const packages = ["nodejs", "iproute2", "iptables", "libfaketime", "procps"];

/** How to assemble a base image from the packages of this machine's distribution. */
export type BaseRecipe = {
  /** Name of the image: the same recipe gives the same name. */
  readonly tag: string;
  readonly suite: string;
  /** The machine's package source lists that contain this suite. */
  readonly sourceFiles: readonly string[];
};

/** Null unless this machine runs Debian or a derivative. */
export async function findRecipe(): Promise<BaseRecipe | null> {
  const release = await readFile("/etc/os-release", "utf8").catch(() => "");
  const suite = /^VERSION_CODENAME=(\w+)$/m.exec(release)?.[1];
  if (suite === undefined) return null;
  const sourceFiles: string[] = [];
  const hash = createHash("sha256").update(JSON.stringify([suite, packages, process.arch]));
  for (const file of await listSourceFiles()) {
    const text = await readFile(file, "utf8").catch(() => "");
    // Skip other vendors' lists, which have their own suites and unintended packages.
    if (!new RegExp(`^(deb|Suites:) .*\\b${suite}\\b`, "m").test(text)) continue;
    if (!/debian|ubuntu/.test(text)) continue;
    hash.update(text);
    sourceFiles.push(file);
  }
  if (sourceFiles.length === 0) return null;
  return { tag: `whitewater-base:${hash.digest("hex").slice(0, 12)}`, suite, sourceFiles };
}

async function listSourceFiles(): Promise<string[]> {
  const folder = "/etc/apt/sources.list.d";
  const names = await readdir(folder).catch(() => []);
  const lists = names.filter((name) => /\.(list|sources)$/.test(name)).sort();
  return ["/etc/apt/sources.list", ...lists.map((name) => join(folder, name))];
}

/** Assembles the base and imports it as `recipe.tag`. Takes half a minute. Throws E_IMAGE_BUILD. */
export async function assembleBase(
  engine: Engine,
  { recipe, signal }: { readonly recipe: BaseRecipe; readonly signal: AbortSignal },
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "whitewater-base-"));
  const archive = join(folder, "base.tar");
  try {
    await runMmdebstrap([recipe.suite, archive, ...recipe.sourceFiles], signal);
    const [repo, tag] = recipe.tag.split(":");
    await untilFinished(engine, await engine.importImage(createReadStream(archive), { repo, tag }));
    if ((await findImage(engine, recipe.tag)) === null)
      throw new Error("Docker did not import the image");
  } catch (error) {
    const isMissing = error instanceof Error && "code" in error && error.code === "ENOENT";
    const reason = isMissing ? new Error("mmdebstrap is not installed") : error;
    throw engineError(
      "no registry is reachable, and building a base image locally failed",
      reason,
      {
        code: "E_IMAGE_BUILD",
        advice: "install mmdebstrap, or pass a local image to --base or --image",
      },
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** On abort, all its processes are interrupted at once, as a terminal would do, so that it cleans up after itself. */
async function runMmdebstrap(args: readonly string[], signal: AbortSignal): Promise<void> {
  const options = ["--variant=minbase", `--include=${packages.join(",")}`];
  const { execa } = await import("execa");
  const child = execa("mmdebstrap", [...options, ...args], { detached: true, stdin: "ignore" });
  const interrupt = (): void => {
    if (child.pid !== undefined) process.kill(-child.pid, "SIGINT");
  };
  signal.addEventListener("abort", interrupt);
  try {
    await child;
  } finally {
    signal.removeEventListener("abort", interrupt);
  }
}
