import assert from "node:assert/strict";
import { checks } from "./checks.ts";

// Runs one check in its own process, so that it has a log and can be interrupted like every other part.

const [name = "", folder = ""] = process.argv.slice(2);
const run = new Map(checks).get(name) ?? assert.fail(`there is a check named ${name}`);
await run(folder);
