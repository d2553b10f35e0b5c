import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import t from "tap";
import { readSystem } from "../../systems/read-system.ts";
import { deploymentFingerprint, watchedFiles, withEditedFirst } from "./try-changes.ts";

const base = "system: s\ncompose: compose.yaml\nentry: api:80\nsetup: migrate\n";
const system =
  "extends: base.yaml\noperations:\n  a: { readOnly: true, http: GET /a }\n  b: { http: GET /b }\n";
const compose = `services:
  api: { build: ., environment: { SIZE: "\${POOL_SIZE:-1}" }, volumes: ["./app.ini:/app.ini:ro"] }
`;
const files = {
  "base.yaml": base,
  "system.yaml": system,
  "compose.yaml": compose,
  "app.ini": "",
  ".dockerignore": "app.ini\nnotes",
  Dockerfile: "FROM scratch",
};
const read = (folder: string) => readSystem(join(folder, "system.yaml"), new Map());

t.test("which edits start an attempt, and which need a boot", async (t) => {
  const folder = t.testdir(files);
  const fingerprint = () => deploymentFingerprint(read(folder), join(folder, "out"));
  for (const [name, text, expected] of [
    ["system.yaml", system.replace("/a", "/other"), "attempt"],
    ["base.yaml", `services: { api: { survives: [kill] } }\n${base}`, "attempt"],
    ["base.yaml", base.replace("migrate", "seed"), "attempt boot"],
    ["compose.yaml", `# A comment.\n${compose}`, "attempt"],
    ["compose.yaml", compose.replace("-1", "-2"), "attempt boot"],
    [".env", "POOL_SIZE=3", "attempt boot"],
    ["app.ini", "debug", "attempt boot"],
    ["Dockerfile", "FROM debian:12", "attempt boot"],
    ["src/main.py", "", "boot"],
    [".system.yaml.swp", "", ""],
    ["notes", "", ""],
    ["out/boot-1/starts.json", "", ""],
  ] as const) {
    const [path, before] = [join(folder, name), fingerprint()];
    const isWatched = watchedFiles(read(folder)).includes(path);

    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);

    const effects = [isWatched && "attempt", fingerprint() !== before && "boot"];
    t.equal(effects.filter(Boolean).join(" "), expected, name);
  }
});

t.test("an edited operation is sent first", async (t) => {
  const folder = t.testdir(files);
  const previous = read(folder);

  writeFileSync(join(folder, "system.yaml"), system.replace("/b", "/other"));

  t.same([...withEditedFirst(read(folder), previous).customOperations.keys()], ["b", "a"]);
});
