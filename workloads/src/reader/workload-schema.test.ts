import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Ajv } from "ajv";
import t from "tap";
import { projectRoot } from "../../../cluster/interfaces/utilities/project.ts";
import { programSchema } from "../../../cluster/simulation/registry/registry.ts";
import { systemSchema } from "../../../cluster/systems/schema/system-schema.ts";
import { load, registries } from "../testing/small-workload.ts";
import { campaignSchema } from "./campaign-schema.ts";
import { formatWorkload } from "./convert-workload.ts";
import { loadCampaign } from "./load-campaign.ts";
import { loadWorkload } from "./load-workload.ts";
import { readWorkloads } from "./read-workloads.ts";
import { workloadSchema } from "./workload-schema.ts";

const folder = join(projectRoot, "workloads");
const workloads = readWorkloads(folder);

const command = "npm run schemas";

/** Puts the shared parts of a published schema, whose names end in a number, back in their places. */
function expand(text: string): unknown {
  const { $comment: _, ...schema } = JSON.parse(text);
  const expanded = JSON.stringify(schema, (key, part) => {
    if (/-\d+$/.test(key)) return undefined;
    return /-\d+$/.test(part?.$ref) ? schema.definitions[part.$ref.split("/").at(-1)] : part;
  });
  return JSON.parse(expanded);
}

t.test(
  `the published schemas are what the loader uses (to update them, run ${command})`,
  async (t) => {
    const published = {
      "workload.schema.json": workloadSchema(registries),
      "campaigns/campaign.schema.json": campaignSchema(registries),
      "systems/program.schema.json": programSchema,
      "systems/system.schema.json": systemSchema(registries.models.keys(), "part"),
    };
    for (const [file, schema] of Object.entries(published)) {
      const text = readFileSync(join(folder, file), "utf8");
      t.same(expand(text), { definitions: {}, ...JSON.parse(JSON.stringify(schema)) }, file);
      const ajv = new Ajv({
        strict: false,
        discriminator: true,
        allErrors: true,
        inlineRefs: false,
        code: { optimize: false },
      });
      t.ok(ajv.compile(JSON.parse(text)), "is a valid schema");
    }
  },
);

t.test("every built-in workload loads without a warning, and has its file's name", async (t) => {
  const onWarning = (warning: string): unknown => t.fail(warning);
  for (const [name, text] of workloads) {
    t.equal(loadWorkload({ file: `${name}.yaml`, text, registries, onWarning }).name, name);
  }
});

t.test(
  "workloads with random faults and with scripts survive formatting and reloading",
  async (t) => {
    const cases = {
      "sim-default": "simulation",
      lock: "delayed-messages",
      "two-phase-commit": undefined,
    };
    for (const [name, nemesis] of Object.entries(cases)) {
      const workload = load(workloads.get(name) ?? "", { nemesis });
      t.same(load(formatWorkload(workload, registries)), workload, name);
    }
  },
);

t.test("every built-in campaign loads and has its file's name", async (t) => {
  for (const file of readdirSync(join(folder, "campaigns"))) {
    if (!file.endsWith(".yaml")) continue;
    const text = readFileSync(join(folder, "campaigns", file), "utf8");
    const campaign = loadCampaign({ file, text, registries, workloads });

    t.equal(campaign.name, basename(file, ".yaml"));
    t.ok(campaign.runs.length > 0);
  }
});
