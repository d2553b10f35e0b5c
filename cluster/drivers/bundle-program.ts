import { createHash } from "node:crypto";
import { dirname, extname } from "node:path";
import { fileURLToPath } from "node:url";
import { build, type StdinOptions } from "esbuild";
import type { BugModule } from "../interfaces/program.ts";
import { nodeRuntimeFile } from "../simulation/registry/node-runtime.ts";

export type Bundle = {
  /** One CommonJS file that needs nothing but Node 18. */
  readonly code: Uint8Array;
  /** SHA-256 of the code, hexadecimal; the same in every checkout. */
  readonly hash: string;
};

const self = fileURLToPath(import.meta.url);
const folder = dirname(self);
/** `.ts` in a checkout, `.js` in a build. The modules to bundle are located relative to this file. */
const extension = extname(self);

/**
 * Bundles a system's program, the planted bug if any, and the runtime (clock, network and disk) into one file.
 *
 * The correct build contains no bug code, because only the entry point generated here imports a bug.
 */
export async function bundleProgram({
  programFile,
  bug,
}: {
  readonly programFile: string;
  readonly bug?: BugModule;
}): Promise<Bundle> {
  const lines = [
    `import { program } from ${JSON.stringify(programFile)};`,
    `import { runNode } from ${JSON.stringify(nodeRuntimeFile)};`,
  ];
  if (bug === undefined) lines.push("runNode(program, program.rules);");
  else {
    lines.push(`import { ${bug.id} as bug } from ${JSON.stringify(bug.file)};`);
    lines.push(`import { plantBug } from ${JSON.stringify(`../interfaces/program${extension}`)};`);
    lines.push("const planted = plantBug(program, bug);");
    lines.push("runNode(planted, planted.rules);");
  }
  return bundle({ contents: lines.join("\n"), resolveDir: folder });
}

/** Bundles a Whitewater module that runs as a separate process. `path` is relative and has no extension. */
export async function bundleModule(path: string): Promise<Bundle> {
  const contents = `import ${JSON.stringify(`${path}${extension}`)};`;
  return bundle({ contents, resolveDir: folder });
}

async function bundle(stdin: StdinOptions): Promise<Bundle> {
  const result = await build({
    stdin,
    // Paths in comments are relative to this folder, so that the hash is the same everywhere.
    absWorkingDir: folder,
    bundle: true,
    platform: "node",
    target: "node18",
    format: "cjs",
    conditions: extension === ".ts" ? ["source"] : [],
    tsconfigRaw: "{}",
    logLevel: "silent",
    write: false,
  });
  const [output] = result.outputFiles;
  if (output === undefined) throw new Error("esbuild wrote no file");
  const hash = createHash("sha256").update(output.contents).digest("hex");
  return { code: output.contents, hash };
}
