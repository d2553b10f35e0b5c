import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { median } from "../../../reports/median.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";

// Times the whole command `init system --openapi` for 1,000 operations, whose schemas refer to each other in cycles.

const resourceCount = 200;
const targetMs = 5_000;

const refTo = (at: number) => ({ $ref: `#/components/schemas/Kind${at}` });
const paths: Record<string, object> = {};
const schemas: Record<string, object> = {};
for (let at = 0; at < resourceCount; at++) {
  const text = { type: "string", maxLength: 80, description: "Explains the field. ".repeat(5) };
  const fields = Object.fromEntries(Array.from({ length: 30 }, (_, n) => [`field${n}`, text]));
  const related = refTo(at - (at % 10) + ((at + 1) % 10));
  const properties = { id: { type: "integer", readOnly: true }, name: text, related, ...fields };
  schemas[`Kind${at}`] = { required: ["name", "field0"], properties };
  const message = { description: "", content: { "application/json": { schema: refTo(at) } } };
  const read = { responses: { 200: message } };
  const write = { ...read, requestBody: message };
  const path = `${at % 2 === 0 ? "" : `/kind${at - 1}s/{parent}`}/kind${at}s`;
  paths[path] = { post: write };
  paths[`${path}/{id}`] = { get: read, put: write, patch: write, delete: read };
}
const description = { openapi: "3.1.0", paths, components: { schemas } };
const files = {
  "openapi.json": JSON.stringify(description, null, 2),
  "openapi.yaml": stringify(description, { aliasDuplicateObjects: false }),
};

const launcher = join(projectRoot, "cluster/cli/whitewater.mjs");
const cwd = mkdtempSync(join(tmpdir(), "whitewater-openapi-"));
try {
  writeFileSync(join(cwd, "compose.yaml"), "services: { api: { image: api, expose: [8080] } }");
  for (const [file, text] of Object.entries(files)) {
    writeFileSync(join(cwd, file), text);
    const args = [launcher, "init", "system", "--from", "compose.yaml", "--openapi", file];
    const times = Array.from({ length: 3 }, () => {
      rmSync(join(cwd, "system.yaml"), { force: true });
      const startMs = performance.now();
      execFileSync(process.execPath, args, { cwd });
      return Math.round(performance.now() - startMs);
    });
    const size = `${5 * resourceCount} operations, ${(text.length / 1e6).toFixed(1)} MB`;
    console.log(`${file} (${size}): median ${median(times)} ms, target ${targetMs} ms`);
  }
} finally {
  rmSync(cwd, { recursive: true });
}
