import { join } from "node:path";
import t from "tap";
import { projectRoot } from "../../../cluster/interfaces/utilities/project.ts";
import { load, registries, small } from "../testing/small-workload.ts";
import { formatWorkload } from "./convert-workload.ts";
import { workloadOfSeed } from "./load-workload.ts";
import { readWorkloads } from "./read-workloads.ts";

// workload-schema.test.ts does the same for a few files.

t.test("every built-in workload and schedule survives formatting and reloading", async (t) => {
  const workloads = [
    ...[...readWorkloads(join(projectRoot, "workloads")).values()].map((text) =>
      workloadOfSeed(load(text), 1, registries),
    ),
    ...[...registries.schedules.keys()].map((nemesis) => load(small, { nemesis, duration: "60s" })),
  ];
  for (const workload of workloads) t.same(load(formatWorkload(workload, registries)), workload);
});
