#!/usr/bin/env node
// Runs the built CLI. In a checkout, it builds first if a source is newer, so an edit is never silently ignored. An installed
// package contains the build and no builder.
import { existsSync } from "node:fs";

if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(
    `error: Whitewater needs Node.js 26 or later, but this is ${process.version}\n`,
  );
  process.exit(69);
}
// Parsing the bundles is the largest part of a short command, so Node keeps the result. Its default place is the shared temporary
// folder, where another user could plant code for root to run.
const caches = process.env.XDG_CACHE_HOME || (process.env.HOME && `${process.env.HOME}/.cache`);
if (caches)
  process.getBuiltinModule("node:module").enableCompileCache(`${caches}/whitewater/compiled`);
if (existsSync(new URL("../tools/build/build.mjs", import.meta.url))) {
  const { buildIfStale } = await import("../tools/build/build.mjs");
  try {
    await buildIfStale();
  } catch (error) {
    process.stderr.write(`error: the build failed: ${error.message}\n`);
    // 125 makes `git bisect run` skip this commit.
    process.exit(process.argv[2] === "repro" ? 125 : 70);
  }
}
const { main } = await import("../../dist/command/main.js");
await main(process.argv.slice(2));
