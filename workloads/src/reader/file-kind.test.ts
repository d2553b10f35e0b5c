import t from "tap";
import { loadRegistries } from "../../../cluster/simulation/registry/registry.ts";
import { systemSchema } from "../../../cluster/systems/schema/system-schema.ts";
import type { Schema } from "../yaml/schema.ts";
import { parseYamlSource } from "../yaml/yaml-source.ts";
import { campaignSchema } from "./campaign-schema.ts";
import { type FileKind, fileKindOf, findOtherKind } from "./file-kind.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { workloadSchema } from "./workload-schema.ts";

const registries = await loadRegistries();
const schemas: Readonly<Record<FileKind, Schema>> = {
  workload: workloadSchema(registries),
  campaign: campaignSchema(registries),
  schedule: nemesisSchema(registries),
  system: systemSchema(registries.models.keys()),
};
const keysOf = (kind: FileKind): string[] => Object.keys(schemas[kind]["properties"] as object);
const kinds = Object.keys(schemas) as FileKind[];

t.test("a key that only one kind of file has identifies the kind", async (t) => {
  for (const kind of kinds) {
    const others = kinds.filter((other) => other !== kind).flatMap(keysOf);
    for (const key of keysOf(kind)) {
      const source = parseYamlSource("x.yaml", `name: x\n${key}: 1\n`);
      if (key === "name" || others.includes(key)) continue;
      t.equal(fileKindOf(source), kind, key);
    }
  }
});

t.test("the error for a file of no known kind lists what each kind needs", async (t) => {
  const source = parseYamlSource("other.yaml", "servers: {}\nvolumes: {}\n");
  t.throws(() => fileKindOf(source), {
    name: "WorkloadError",
    message: /^other\.yaml:1:1: .* got servers, volumes: a workload needs name, system/,
  });
});

t.test("a Compose file is recognized, whatever other keys it has", async (t) => {
  const source = parseYamlSource("compose.yaml", "version: '3'\nservices: { db: { image: x } }\n");
  const message = /this is a Compose file: write a system file/;
  t.throws(() => fileKindOf(source), { message });
  t.match(findOtherKind(source.value, "workload"), [{ message }]);
});

t.test("a workload with a system file and a model file needs no `check`", async (t) => {
  const text = "name: w\nsystem: ./s.yaml\nmodel: ./m.mjs\noperations: [{ f: reserve }]";
  t.equal(fileKindOf(parseYamlSource("w.yaml", text)), "workload");
});

t.test("a workload stays one if it has a key of a system file by mistake", async (t) => {
  const text = "name: w\nsystem: ./s.yaml\noperations: [{ f: get }]\ncheck: []\nimage: etcd";
  t.equal(fileKindOf(parseYamlSource("w.yaml", text)), "workload");
});
