import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import t from "tap";

// What each layer may import, besides itself. The first row that matches a file applies to it.
// The folders in `cluster` are layers of their own, and `node` stands for Node's modules.
const testbed = "checker interfaces nemesis workloads reports";
const run = `${testbed} node traces custom-code system-files explore`;
const simulator = `${testbed} registry run built-in raft node-runtime custom-code`;
const cli = `${testbed} node registry run explore campaign diagnose init drivers system-files custom-code`;
const layers = [
  // porcupine-ts is a package of its own. Its core has no files, clocks or threads.
  [/^checker\/(node|fuzz|bench|mutation)\//, "node"],
  [/^checker\//, ""],
  [/^reports\//, "node checker"],
  [/^cluster\/interfaces\//, "node checker"],
  [/^cluster\/traces\//, "node checker interfaces"],
  [/^nemesis\//, "checker interfaces"],
  [/^workloads\//, "node checker interfaces nemesis"],
  // The built-in systems do no I/O, because the same code runs on a node and in the simulator.
  [/^cluster\/built-in\/raft\/trace-check\//, "node checker interfaces traces"],
  [/^cluster\/built-in\/node-runtime\//, "node checker interfaces"],
  [/^cluster\/built-in\/raft\//, "checker interfaces"],
  [/^cluster\/built-in\//, "checker interfaces raft"],
  [/^cluster\/registry\//, "node checker interfaces nemesis workloads built-in maelstrom guests"],
  // Users' programs plug in through the registry and their commands.
  [/^cluster\/maelstrom\//, `${testbed} node run system-files simulator guests`],
  [/^cluster\/guests\//, "node checker interfaces"],
  [/^cluster\/labs\//, "node checker interfaces run guests"],
  // The testbed knows no built-in system and no simulator. The command line passes them in.
  [/^cluster\/drivers\/docker\//, "node checker interfaces registry dockerode"],
  [/^cluster\/drivers\//, "node checker interfaces registry call-proxy"],
  [/^cluster\/call-proxy\//, "node interfaces"],
  [/^cluster\/system-files\//, "node checker interfaces workloads"],
  [/^cluster\/custom-code\//, "node checker interfaces workloads system-files"],
  // An exploration decides without I/O. Its shell boots the application, and so belongs to the layer `run`.
  [/^cluster\/(run|explore\/(stage|starts))\//, run],
  [/^cluster\/explore\//, `${testbed} node`],
  [/^cluster\/diagnose\//, `${run} run`],
  [/^cluster\/init\//, `${run} run registry`],
  [/^cluster\/campaign\//, `${run} run diagnose`],
  // A simulation touches no file, clock or process.
  [/^cluster\/simulator\/(world\/|[^/]+$)/, simulator],
  [/^cluster\/simulator\//, `${simulator} node`],
  [/^cluster\/cli\/(choose-driver|commands\/(sim|scorecard))\b/, `${cli} simulator`],
  [/^cluster\/cli\/commands\/(lab|maelstrom)\b/, `${cli} labs maelstrom guests`],
  [/^cluster\/cli\//, cli],
  [/^cluster\/build\//, `${cli} cli`],
];

/** Tests and benchmarks may import anything. */
const unrestricted = /\.(test|bench)\.ts$|\/testing\/|^cluster\/bench\//;

function layerOf(file) {
  const [part, folder, inner] = file.split("/");
  if (folder === "built-in" && ["raft", "node-runtime"].includes(inner)) return inner;
  if (folder === "explore" && ["stage", "starts"].includes(inner)) return "run";
  return part === "cluster" ? folder : part;
}

/** The layer that an import refers to, or null for a library that every layer may use. */
function targetOf(file, specifier) {
  if (specifier.startsWith(".")) return layerOf(posix.join(file, "..", specifier));
  if (/^node:(?!assert)/.test(specifier)) return "node";
  if (specifier.startsWith("porcupine-ts")) return "checker";
  return specifier === "dockerode" ? specifier : null;
}

/** Includes type imports and dynamic imports. */
function forbiddenImports(file, source) {
  const allowed = layers.find(([pattern]) => pattern.test(file))?.[1];
  if (allowed === undefined) return [`${file} is in no layer`];
  const targets = [null, layerOf(file), ...allowed.split(" ")];
  return [
    ...source.matchAll(/(?:^(?:import|export) [^;"]*? from |^import |\bimport\()\s*"([^"]+)"/gm),
  ]
    .filter(([, specifier]) => !targets.includes(targetOf(file, specifier)))
    .map(([, specifier]) => `${file} imports ${specifier}`);
}

function sourcesIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (/^(dist|node_modules|runs)$/.test(entry.name)) return [];
    if (entry.isDirectory()) return sourcesIn(path);
    return /\.tsx?$/.test(path) && !unrestricted.test(path) ? [path] : [];
  });
}

const files = ["checker", "cluster", "nemesis", "reports", "workloads"].flatMap(sourcesIn);

t.test("each layer imports only what its row allows", async (t) => {
  t.ok(files.includes("cluster/cli/main.ts"));
  t.same(
    files.flatMap((file) => forbiddenImports(file, readFileSync(file, "utf8"))),
    [],
  );
});

t.test("finds a forbidden import in every form", async (t) => {
  const cases = {
    "checker/models/a.ts": 'import { readFile } from "node:fs";',
    "checker/node/a.ts": 'import type { A } from "../../reports/a.ts";',
    "reports/a.ts": 'export { a } from "../nemesis/a.ts";',
    "nemesis/a.ts": 'import {\n  a,\n  b,\n} from "../cluster/system-files/a.ts";',
    "cluster/system-files/a.ts": 'const a = await import(\n  "../cli/a.ts"\n);',
    "cluster/run/a.ts": 'import "../simulator/a.ts";',
    "cluster/drivers/process/a.ts": 'import Docker from "dockerode";',
    "cluster/simulator/a.ts": 'import { env } from "node:process";',
    "cluster/cli/a.ts": 'import { a } from "../built-in/a.ts";',
    "cluster/explore/a.ts": 'import { a } from "./stage/a.ts";',
    "cluster/labs/a.ts": 'import { a } from "../cli/a.ts";',
    "cluster/new-layer/a.ts": "",
  };
  for (const [file, source] of Object.entries(cases)) {
    t.equal(forbiddenImports(file, source).length, 1, file);
  }
});

/** Each rule has examples, so that a pattern which matches nothing cannot pass. */
function forbid(title, { outside, patterns, examples }) {
  const matches = (source) => patterns.flatMap((pattern) => source.match(pattern)?.[0] ?? []);
  t.test(title, async (t) => {
    t.same(
      examples.filter((source) => matches(source).length === 0),
      [],
    );
    const found = files
      .filter((file) => !outside.test(file))
      .flatMap((file) => matches(readFileSync(file, "utf8")).map((text) => `${file}: ${text}`));
    t.same(found, []);
  });
}

forbid("no code outside a driver compares driver names, instead of asking reports/drivers.ts", {
  outside: /^cluster\/drivers\/(docker|process|external|kubernetes)\//,
  patterns: [
    /([!=]==|case)\s+"(docker|sim)"/,
    // The other names are also ordinary words, and kinds of deployments.
    /driver\w*("\])?(\??\.name)?\s+[!=]==\s+"(?!auto"|string")\w+"/i,
    /(switch \(|"\]\.includes\(|\}\[)[\w.]*driver(\.name)?[)\]]/,
  ],
  examples: [
    'choice === "sim"',
    'run.driver !== "running"',
    'driver?.name === "kubernetes"',
    "switch (plan.driver.name) {",
    '["process"].includes(driver)',
    "{ sim: 1 }[driver]",
  ],
});

// `kubectl kustomize` only renders files.
forbid("only the Kubernetes driver talks to a cluster", {
  outside: /^cluster\/drivers\/kubernetes\//,
  patterns: [
    /"kubectl"(?!, \["kustomize",)|(exec\w*|spawn\w*|\$)\(?\s*["`]kubectl /,
    /\/kubernetes\/api\//,
  ],
  examples: [
    'execa("kubectl", args)',
    'execa("kubectl", ["apply", "--kustomize", a])',
    "$`kubectl get`",
    'from "../kubernetes/api/kubectl.ts"',
  ],
});
