import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { learnCommand, quirkyFiles } from "../../applications/init/learn/testing/quirky-files.ts";
import { resource, stored } from "../../applications/init/openapi/testing/descriptions.ts";
import { startCli } from "../testing/cli.ts";
import { check } from "./soak/requirements.ts";

// Learns 10 resources with 5 writes each, from an application in Docker that takes 25 ms for each response.

const kinds = [..."abcdefghij"].map((name) => ({
  ...resource(`/${name}/{id}`, stored(), "put", "patch", "delete"),
  [`/${name}/{id}/close`]: { post: {} },
}));
const folder = mkdtempSync(join(tmpdir(), "whitewater-learn-"));
try {
  for (const [name, text] of Object.entries(await quirkyFiles(Object.assign({}, ...kinds), 25)))
    writeFileSync(join(folder, name), text);
  const { until, ended } = startCli(learnCommand, folder);
  await until(/learning the login/);
  const startMs = performance.now();
  const { stdout, stderr } = await ended;
  if (!stdout.includes("50 of the")) throw new Error(stdout + stderr);
  const seconds = (performance.now() - startMs) / 1000;
  check(`50 writes take at most 60 s after the boot: ${seconds.toFixed(1)} s`, seconds <= 60);
} finally {
  rmSync(folder, { recursive: true });
}
