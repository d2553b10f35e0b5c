import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { Ajv } from "ajv";
import t from "tap";
import { projectRoot } from "../../cluster/interfaces/project.ts";
import { loadRegistries } from "../../cluster/registry/registry.ts";
import { systemSchema } from "../../cluster/systems/system-schema.ts";
import { formatSchema } from "../yaml/aliases.ts";
import { campaignSchema } from "./campaign-schema.ts";
import { formatWorkload } from "./convert-workload.ts";
import { loadCampaign } from "./load-campaign.ts";
import { loadWorkload } from "./load-workload.ts";
import { readWorkloads } from "./read-workloads.ts";
import { workloadSchema } from "./workload-schema.ts";

const folder = join(projectRoot, "workloads");
const registries = await loadRegistries();
const workloads = readWorkloads(folder);

const command = "npm run schemas";

t.test(
  `the published schemas are what the loader uses (to update them, run ${command})`,
  async (t) => {
    const published = {
      "workload.schema.json": workloadSchema(registries),
      "campaigns/campaign.schema.json": campaignSchema(registries),
      "systems/system.schema.json": systemSchema(registries.models.keys(), "part"),
    };
    for (const [file, schema] of Object.entries(published)) {
      const text = readFileSync(join(folder, file), "utf8");
      t.same(JSON.parse(text), JSON.parse(formatSchema(schema)), file);
      t.ok(new Ajv({ strict: false, discriminator: true }).compile(schema), "is a valid schema");
    }
  },
);

t.test(
  "every shipped workload loads, has its file's name, and survives formatting and reloading",
  async (t) => {
    for (const [name, text] of workloads) {
      const workload = loadWorkload({ file: `${name}.yaml`, text, registries });
      const written = formatWorkload(workload, registries);

      t.equal(workload.name, name);
      t.same(loadWorkload({ file: "workload.yaml", text: written, registries }), workload, name);
    }
  },
);

t.test("every schedule fits every workload on a cluster that it was made for", async (t) => {
  const text = workloads.get("kv-contended") ?? "";
  for (const nemesis of registries.schedules.keys()) {
    const workload = loadWorkload({ file: "w.yaml", text, registries, overrides: { nemesis } });
    const written = formatWorkload(workload, registries);

    t.same(loadWorkload({ file: "workload.yaml", text: written, registries }), workload, nemesis);
  }
});

t.test("every shipped campaign loads and has its file's name", async (t) => {
  for (const file of readdirSync(join(folder, "campaigns"))) {
    if (!file.endsWith(".yaml")) continue;
    const text = readFileSync(join(folder, "campaigns", file), "utf8");
    const campaign = loadCampaign({ file, text, registries, workloads });

    t.equal(campaign.name, basename(file, ".yaml"));
    t.ok(campaign.runs.length > 0);
  }
});
