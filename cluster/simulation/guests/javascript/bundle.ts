import { readFile } from "node:fs/promises";
import { builtinModules, isBuiltin } from "node:module";
import { basename, dirname } from "node:path";
import { compileFunction } from "node:vm";
import type { BuildFailure, Message, Metafile, Plugin } from "esbuild";
import { InputError } from "../../../interfaces/errors.ts";

export const typeScript: RegExp = /\.[cm]?ts$/;

/** Node.js can run the program, but the bundler refuses it. */
export class NeedsNode extends Error {}

const isAllowedInNode = /"esm" output format|is a constant/;

/**
 * Compiles a program into one CommonJS script with a source map. For the simulator, the script includes the program's
 * packages and has no path of this machine. For Node.js, it acts as if it were at the place of `file`.
 */
export async function bundle(file: string, runtime: "simulator" | "node"): Promise<string> {
  const { build } = await import("esbuild");
  const folder = dirname(file);
  const { outputFiles, metafile, warnings } = await build({
    // Importing the program drops its exports, which a script cannot have.
    stdin: { contents: `import ${JSON.stringify(`./${basename(file)}`)}`, resolveDir: folder },
    absWorkingDir: folder,
    bundle: true,
    platform: "node",
    target: "node26",
    // Only this format allows top-level `await`.
    format: "esm",
    // The first line is completed below, which does not disturb the source map.
    banner: { js: "/* A program, bundled by Whitewater. */" },
    footer: { js: "})();" },
    define: { "import.meta": "__moduleMeta" },
    supported: { "dynamic-import": false },
    external: ["*.node", ...builtinModules],
    // A nearby tsconfig.json would put plain JavaScript into strict mode.
    ...(!typeScript.test(file) && { tsconfigRaw: {} }),
    keepNames: true,
    ignoreAnnotations: true,
    sourcemap: "inline",
    sourcesContent: false,
    metafile: true,
    write: false,
    logLevel: "silent",
    plugins: [builtinsPlugin, mainPlugin(file)],
  }).catch((error: BuildFailure) => {
    const [first] = error.errors ?? [];
    if (first === undefined) throw error;
    if (isAllowedInNode.test(first.text) && !typeScript.test(file))
      throw new NeedsNode(describe(first));
    const advice = /resolve "[^.]/.test(first.text)
      ? ". Install the program's packages first."
      : "";
    throw new InputError(`cannot compile ${file}: ${describe(first)}${advice}`);
  });
  const script = outputFiles[0]?.text ?? "";
  refuseOtherDialects(file, script, warnings);
  // Node.js evaluates a program with top-level `await` in a microtask, so its promises run before its ticks.
  const delay = hasTopLevelAwait(script) ? "await 0;" : "";
  return `${opening(file, runtime, metafile)} ${delay} ${script}`;
}

/** These programs would crash here although they work with their own tools. */
function refuseOtherDialects(file: string, script: string, warnings: readonly Message[]): void {
  const call = warnings.find(({ id }) => id === "call-import-namespace");
  if (call !== undefined) {
    throw new InputError(
      `cannot compile ${file}: ${describe(call)}. Use a default import, or name the output of your compiler.`,
    );
  }
  const other = /\b(Deno|Bun)\.stdin\b/.exec(script)?.[1];
  if (other !== undefined && !script.includes("process.stdin")) {
    throw new InputError(
      `${file} is a program for ${other}. Make it executable, with the first line \`#!/usr/bin/env -S ${other.toLowerCase()} run\`.`,
    );
  }
}

function describe({ location, text }: Message): string {
  return location === null ? text : `${location.file}:${location.line}: ${text}`;
}

function opening(file: string, runtime: "simulator" | "node", { inputs }: Metafile): string {
  const optional = Object.values(inputs)
    .flatMap(({ imports }) => imports)
    .filter(({ external, path }) => external && !isBuiltin(path) && !path.endsWith(".node"));
  // The mode applies to the whole bundle, and CommonJS files may rely on sloppy mode.
  const isStrict = Object.entries(inputs).every(
    ([name, { format }]) => format === "esm" || name.startsWith("builtin:"),
  );
  return [
    isStrict ? '"use strict";' : "",
    runtime === "simulator"
      ? `require.absent = ${JSON.stringify(optional.map(({ path }) => path))};`
      : `process.argv[1] = __filename = ${JSON.stringify(file)}; __dirname = ${JSON.stringify(dirname(file))};` +
        'require = require("node:module").createRequire(__filename);',
    'const __meta = (filename, main) => ({ url: require("node:url").pathToFileURL(filename).href, filename, dirname: __dirname, main });',
    'const __mainMeta_ = __meta(__filename, true), __moduleMeta = __meta(__dirname + "/module.js", false);',
    "module.exports = (async () => {",
  ].join(" ");
}

function hasTopLevelAwait(script: string): boolean {
  try {
    compileFunction(`(() => { ${script}`);
    return false;
  } catch {
    return true;
  }
}

/** Turns imports of Node's modules into calls of `require`. */
const builtinsPlugin: Plugin = {
  name: "builtins",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[a-z]/ }, ({ path, kind }) =>
      kind === "import-statement" && (isBuiltin(path) || path.startsWith("node:"))
        ? { path, namespace: "builtin" }
        : undefined,
    );
    onLoad({ filter: /./, namespace: "builtin" }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)})`,
    }));
  },
};

/** Lets the main file, and no other, recognize itself. The replacements keep the columns. */
function mainPlugin(file: string): Plugin {
  return {
    name: "main",
    setup({ onLoad }) {
      onLoad({ filter: /./, namespace: "file" }, async ({ path }) => {
        if (path !== file) return undefined;
        const contents = (await readFile(file, "utf8"))
          .replace(/\brequire\.main\b/g, "module      ")
          .replace(/\bimport\.meta\b/g, "__mainMeta_");
        return { contents, loader: typeScript.test(file) ? "ts" : "js" };
      });
    },
  };
}
