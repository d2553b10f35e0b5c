import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { generateResultSchema } from "../../reports/schema/generate-result-schema.ts";
import { campaignSchema } from "../../workloads/reader/campaign-schema.ts";
import { workloadSchema } from "../../workloads/reader/workload-schema.ts";
import { formatSchema } from "../../workloads/yaml/aliases.ts";
import { generatePages } from "../cli/reference/pages.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { loadRegistries, programSchema } from "../registry/registry.ts";
import { systemSchema } from "../system-files/system-schema.ts";

// `npm run schemas`: writes the JSON Schemas for editors and the generated parts of the reference pages.

const registries = await loadRegistries();
const schemas = {
  "workloads/workload.schema.json": workloadSchema(registries),
  "workloads/campaigns/campaign.schema.json": campaignSchema(registries),
  // No key is required, because a file can inherit any key. `validate` reports missing keys.
  "workloads/systems/system.schema.json": systemSchema(registries.models.keys(), "part"),
  "workloads/systems/program.schema.json": programSchema,
  "reports/result.schema.json": generateResultSchema(),
};
for (const [file, schema] of Object.entries(schemas)) {
  writeFileSync(join(projectRoot, file), formatSchema(schema));
}
for (const [page, text] of await generatePages()) writeFileSync(join(projectRoot, page), text);
