// Runs the test files in the arguments one after another in this process, each as a subtest.
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";

// The hooks start esbuild at the first uncached source, when a test may have changed the directory or faked the platform.
transformSync("");

// tap puts the arguments into the names of test folders, so remove them before it loads.
const files = process.argv.splice(2);
const { runFile } = await import("./file-test.mjs");
registerHooks(await import("./file-test-hooks.mjs"));

const env = { ...process.env };
const cwd = process.cwd();
for (const file of files) {
  await runFile(file, () => import(pathToFileURL(file).href));
  // The next file must not see what this one changed.
  process.chdir(cwd);
  for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name];
  Object.assign(process.env, env);
}

// This timer fires only if something else keeps the process alive.
setTimeout(() => {
  const open = process.getActiveResourcesInfo().join(", ");
  process.stderr.write(`error: ${files.at(-1)} or a file before it left open: ${open}\n`);
  process.exit(1);
}, 30_000).unref();
