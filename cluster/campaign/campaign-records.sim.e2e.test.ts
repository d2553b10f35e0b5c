import t from "tap";
import { loadCampaign } from "../../workloads/src/reader/load-campaign.ts";
import { loadRegistries } from "../simulation/registry/registry.ts";
import { plannedCells, runFolders } from "./campaign-records.ts";

const registries = await loadRegistries();
const text = `
name: puts
system: raft-kv
duration: 20s
operations: [{ f: get }]
check: [{ checker: linearizable, model: versioned-kv }]
`;

t.test("two workloads with the same name share neither a folder nor a matrix cell", async (t) => {
  const names = ["mine/puts.yaml", "../mine/puts.yaml", "mine-puts.yaml"];
  const { runs } = loadCampaign({
    file: "c.yaml",
    text: `{ name: c, workloads: [${names}], bugs: [m28, M28], seeds: [1] }`,
    workloads: new Map(names.map((name) => [name, text])),
    registries,
  });

  const folders = runFolders(runs);

  t.equal(new Set(folders).size, 6);
  t.ok(
    folders.every((folder) => /^\w[\w.-]*$/.test(folder)),
    folders.join(" "),
  );
  t.equal(plannedCells(runs).length, 3);
});
