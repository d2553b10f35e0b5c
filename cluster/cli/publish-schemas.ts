import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { resultSchema } from "../../reports/exports/result-schema.ts";
import { campaignSchema } from "../../workloads/reader/campaign-schema.ts";
import { workloadSchema } from "../../workloads/reader/workload-schema.ts";
import { projectRoot } from "../interfaces/project.ts";
import { loadRegistries } from "../registry/registry.ts";
import { systemSchema } from "../systems/system-schema.ts";
import { generatePages } from "./reference/pages.ts";

// `npm run schemas`: writes the JSON Schemas for editors and the generated parts of the reference pages.

const registries = await loadRegistries();
const schemas = {
  "workloads/workload.schema.json": workloadSchema(registries),
  "workloads/campaigns/campaign.schema.json": campaignSchema(registries),
  // No key is required, because a file can inherit any key. `validate` reports missing keys.
  "workloads/systems/system.schema.json": systemSchema(registries.models.keys(), "part"),
  "reports/result.schema.json": resultSchema,
};
for (const [file, schema] of Object.entries(schemas)) {
  writeFileSync(join(projectRoot, file), `${JSON.stringify(schema, null, 2)}\n`);
}
for (const [page, text] of await generatePages()) writeFileSync(join(projectRoot, page), text);
