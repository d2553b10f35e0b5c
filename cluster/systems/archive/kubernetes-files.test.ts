// Runs in its own process, because it adds secrets to those that the process knows.
import { cpSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { models } from "porcupine-ts";
import t from "tap";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import { systemFromFile } from "../system-from-file.ts";
import { fakeHelm, readPods, workload } from "../testing/manifests.ts";
import { readArchivedSystem, readContents } from "./archived-system.ts";
import { withoutOtherValues } from "./kubernetes-files.ts";
import { readOriginalSystem } from "./original-system.ts";
import { shareRun } from "./share-run.ts";
import { entriesIn } from "./shared-files.ts";

const secret = (name: string, body: string) =>
  `---\napiVersion: v1\nkind: Secret\nmetadata: { name: ${name} }\n${body}\n`;
const template = 'password: {{ .Values.auth.admin }}\ntoken: "{{ .Values.token }}"\n';
const sample = "# key: |\n#   -----BEGIN RSA PRIVATE KEY-----\n#   ...\nreplicas: 3\n";
const own = {
  "system.yaml": `system: s
kubernetes: { manifests: k8s, helm: { chart: chart, values: test.yaml, set: { auth.root: otter } } }
roles: { db: { pods: { app: db }, port: 1 } }
model: kv
operations: { get: { http: GET / }, put: { http: PUT / } }`,
  "test.yaml": "auth: { admin: heron, existingSecret: mine }\napiKey: ibis\nurl: pg://u:okapi@db",
  k8s: {
    "all.yaml":
      workload(
        "StatefulSet",
        "db",
        3,
        "image: postgres, env: [{ name: PGPASSWORD, value: lemur }]",
      ) +
      secret(
        "a",
        `data: { x: ${btoa("long-walrus-1\n")} }\nstringData: { user: postgres, pin: '42' }`,
      ),
    "b.json": JSON.stringify({
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "b" },
      stringData: { x: "zq" },
    }),
  },
  chart: {
    "Chart.yaml": "name: c",
    "values.yaml": sample,
    "values-prod.yaml": "license: gecko",
    ci: { "big-values.yaml": "license: gecko" },
    templates: { "secrets.yaml": template, "fixed.yaml": 'a: {{ "tapir" | b64enc }}' },
    charts: { "plain.tgz": gzipSync("\0a: b"), "sub.tgz": gzipSync("\0a: long-badger-2") },
  },
};
const rendered = secret("c", "stringData: { a: heron, b: otter, c: tapir, d: long-badger-2 }");
const anySecret = /ibis|okapi|gecko|otter|heron|lemur|tapir|walrus|bG9uZy13|zq|'42'/;

function textIn(folder: string): string {
  const files = entriesIn(folder).map((name) => join(folder, name));
  return files
    .flatMap((file) => (statSync(file).isFile() ? readFileSync(file, "utf8") : []))
    .join("\n");
}

t.test("no Secret is stored or shared, and the run can still be repeated", async (t) => {
  const folder = t.testdir({ own, rendered, run: { "history.jsonl": "" } });
  const [runDir, into] = [join(folder, "run"), join(folder, "sent")];
  const known = new Map(Object.entries(models));
  process.env["XDG_STATE_HOME"] = join(folder, "state");
  fakeHelm(t, folder);
  const system = readPods(join(folder, "own"));
  writeFileSync(join(runDir, "system.yaml"), system.text);
  writeFileSync(join(runDir, "workload.yaml"), `system: ${JSON.stringify(system.file)}`);
  await systemFromFile(system).source?.keepFiles(runDir, undefined);

  t.equal(hideSecrets("postgres read 42, long-walrus-1"), "postgres read 42, ***");
  t.notMatch(textIn(runDir), anySecret);
  for (const kept of [template, "existingSecret: mine", "image: postgres"])
    t.match(textIn(runDir), kept);
  t.same(readContents(runDir)?.lacks, { "chart/charts/sub.tgz": "private" });
  t.equal((await readOriginalSystem(runDir, system.file, known))?.nodesDefault, 3);
  t.throws(() => readArchivedSystem(runDir, known), /all.yaml: replace each \*\*\*/);

  for (const name of Object.keys({
    ...readContents(runDir)?.hidden,
    ...readContents(runDir)?.lacks,
  }))
    cpSync(join(folder, "own", name), join(runDir, "system", name));
  t.equal(readArchivedSystem(runDir, known).system.nodesDefault, 3);
  // `bundle` does not render the chart, so it does not know every secret that the user restores.
  writeFileSync(join(runDir, "system/test.yaml"), "password: heron\nerlangKey: marmot");
  await shareRun({
    ...{ runDir, systemDir: runDir, history: join(runDir, "history.jsonl"), into, mebibytesMax: 1 },
    ...{ startedMs: Date.now(), signal: new AbortController().signal },
  });
  t.notMatch(textIn(into), anySecret);
  t.notMatch(textIn(into), "marmot");
  t.match(textIn(into), template);
  t.match(textIn(into), sample);
});

t.test("a chart's other values are stored only if a template reads them", async (t) => {
  const [prod, conf, sub] = ["values-prod.yaml", "conf/values.yaml", "charts/db/values-a.yaml"];
  const chart = t.testdir({ templates: {}, charts: { db: { templates: {} } } });
  const cases: [code: string, kept: string[], template?: string][] = [
    [".Values.size", []],
    ['.Files.Glob "dashboards/*.json"', []],
    ['.Files.Glob "conf/*"', [conf]],
    ['.Files.Glob "conf/*.ini"', []],
    ['.Files.Glob "*/*.yaml"', [conf]],
    ['.Files.Glob "{conf,etc}/*.{yaml,yml}"', [conf]],
    ['.Files.Glob "conf/values*"', [conf]],
    ['.Files.Glob "**.yaml"', [prod, conf]],
    ['.Files.Glob "*.yaml"', [sub], "charts/db/templates/a.yaml"],
    ['.Files.Glob "conf/*"', [conf], "charts/db/templates/_library.tpl"],
    ['.Files.Glob (printf "conf/%s" .Values.name)', [conf]],
    ['.Files.Get (printf "values-%s.yaml" .Values.stage)', [prod, conf]],
  ];
  for (const [code, kept, template = "templates/a.yaml"] of cases) {
    writeFileSync(join(chart, template), `data: {{ ${code} }}`);
    const paths = [template, "values.yaml", prod, conf, sub].map((name) => join(chart, name));

    const stored = withoutOtherValues(chart, paths).map((path) => relative(chart, path));

    t.same(stored, [template, "values.yaml", ...kept], code);
  }
});
