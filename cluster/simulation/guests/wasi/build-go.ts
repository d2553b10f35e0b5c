import { existsSync, readdirSync, statSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import { hookedPackages } from "./go-runtime.ts";

/** Go 1.21 added WASI. */
const minorVersionMin = 21;
const install = `Install Go 1.${minorVersionMin} or newer: https://go.dev/dl`;
/** How many lines of compiler output to show. */
const linesMax = 20;

const wasiFlags = ["-trimpath", ...hookedPackages.map((name) => `-gcflags=${name}=-l`)];
const wasiEnv = { GOOS: "wasip1", GOARCH: "wasm", CGO_ENABLED: "0" };
const targets = {
  native: { args: ["build"], env: {} },
  wasi: { args: ["build", ...wasiFlags], env: wasiEnv },
  "wasi-tests": { args: ["test", "-c", "-vet=off", ...wasiFlags], env: wasiEnv },
};

/** Whether an existing path is a Go file, or a folder with Go files or a module. */
export function isGoSource(path: string): boolean {
  const names = statSync(path).isDirectory() ? readdirSync(path) : [path];
  return names.some((name) => name.endsWith(".go") || name === "go.mod");
}

/**
 * Returns the binary of a package's folder or a single file, and writes nothing there. Throws `E_GO` without a suitable Go,
 * and an `InputError` with the compiler's output.
 */
export async function buildGo(
  source: string,
  target: "native" | "wasi" | "wasi-tests",
): Promise<Buffer> {
  const isFolder = statSync(source).isDirectory();
  const [cwd, what] = isFolder ? [source, "."] : [dirname(source), `./${basename(source)}`];
  const version = await go(["env", "GOVERSION"], cwd);
  if (version.code === "ENOENT") throw new ClusterError("E_GO", `Go was not found. ${install}`);
  const minor = Number(/go1\.(\d+)/.exec(version.stdout)?.[1]);
  if (target !== "native" && minor < minorVersionMin) {
    throw new ClusterError("E_GO", `Go 1.${minor} cannot build for WASI. ${install}`);
  }
  const folder = await mkdtemp(join(tmpdir(), "whitewater-go-"));
  try {
    const file = join(folder, "program");
    const { args } = targets[target];
    // After Ctrl-C, Go does not remove its temporary files.
    const env = { ...targets[target].env, GOTMPDIR: folder };
    const { stderr } = await go([...args, "-buildvcs=false", "-o", file, what], cwd, env);
    if (!existsSync(file)) {
      const lines = stderr.split("\n").filter((line) => !line.startsWith("# "));
      const heading = `${source} does not compile${target === "native" ? "" : " for WASI"}:`;
      const shown = lines.slice(0, linesMax).map((line) => line.replaceAll("\t", "  "));
      throw new InputError([heading, ...shown].join("\n  "));
    }
    const binary = await readFile(file);
    // For a library, Go writes an archive.
    if (binary.toString("latin1", 0, 7) !== "!<arch>") return binary;
    throw new InputError(`${source} is a library. Pass the folder that contains package main`);
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

async function go(args: readonly string[], cwd: string, env: Record<string, string> = {}) {
  // Programs in other languages should not wait for this package to load.
  const { execa } = await import("execa");
  const child = execa("go", args, { cwd, env, reject: false });
  // Ctrl-C reaches Go through the terminal, but SIGTERM reaches only this process.
  const stop = () => child.kill();
  process.once("SIGTERM", stop);
  const result = await child.finally(() => process.off("SIGTERM", stop));
  if (result.signal === "SIGINT" || result.signal === "SIGTERM") {
    throw new ClusterError("E_INTERRUPTED", "interrupted while building the program");
  }
  return result;
}
