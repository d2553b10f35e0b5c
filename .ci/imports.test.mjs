import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import t from "tap";

// Each layer is a folder. The first row whose folder holds a file gives its layer, and what it may import besides that layer.
// `node` stands for Node's modules.
const testbed = "checker interfaces nemesis workloads reports";
const run = `${testbed} node custom-code systems`;
const applications = "application-files application-stages explore";
const simulator = `${testbed} registry run built-in raft node-runtime custom-code`;
const cli = `${run} ${applications} registry run campaign diagnose init drivers local-driver`;
const layers = [
  // porcupine-ts is a package of its own. Its core has no files, clocks or threads.
  ["checker/(node|fuzz|bench|mutation)/", "checker", "node"],
  ["checker/", "checker", ""],
  // The pages run in a browser. The rest of `reports` bundles them, and never imports them.
  ["reports/page/", "page", "checker reports"],
  ["reports/", "reports", "node checker"],
  ["cluster/interfaces/", "interfaces", "node checker"],
  ["nemesis/", "nemesis", "checker interfaces"],
  ["workloads/", "workloads", "node checker interfaces nemesis"],

  // Stores. They reach `applications` and `simulation` only through the doors below.
  ["cluster/systems/", "systems", "node checker interfaces nemesis workloads"],
  ["cluster/drivers/docker/", "drivers", "node checker interfaces dockerode"],
  ["cluster/drivers/", "drivers", "node checker interfaces"],
  ["cluster/run/custom-code/", "custom-code", "node checker interfaces workloads systems"],
  ["cluster/run/", "run", run],
  ["cluster/campaign/diagnose/", "diagnose", `${run} run`],
  ["cluster/campaign/", "campaign", `${run} run diagnose`],

  ["cluster/applications/call-proxy/", "call-proxy", "node interfaces"],
  ["cluster/applications/local-driver/", "local-driver", "node interfaces drivers call-proxy"],
  ["cluster/applications/files/", "application-files", "node checker interfaces workloads systems"],
  ["cluster/applications/stages/", "application-stages", `${run} run`],
  // An exploration decides without I/O. Only its shell boots the application.
  ["cluster/applications/explore/(stage|starts)/", "explore-shell", `${run} run ${applications}`],
  ["cluster/applications/explore/", "explore", `${testbed} node`],
  ["cluster/applications/init/", "init", `${run} run ${applications} registry`],

  // The built-in systems do no I/O, because the same code runs on a node and in the simulator.
  ["cluster/simulation/built-in/raft/trace-check/", "raft", "node checker interfaces"],
  ["cluster/simulation/built-in/raft/", "raft", "checker interfaces"],
  ["cluster/simulation/built-in/node-runtime/", "node-runtime", "node checker interfaces"],
  ["cluster/simulation/built-in/", "built-in", "checker interfaces raft"],
  // Users' programs plug in through the registry and their commands.
  ["cluster/simulation/registry/", "registry", `${testbed} node built-in maelstrom guests`],
  ["cluster/simulation/maelstrom/", "maelstrom", `${run} run simulator guests`],
  ["cluster/simulation/guests/", "guests", "node checker interfaces"],
  ["cluster/simulation/labs/", "labs", "node checker interfaces run guests"],
  // A simulation touches no file, clock or process.
  ["cluster/simulation/simulator/(world/|[^/]+$)", "simulator", simulator],
  ["cluster/simulation/simulator/", "simulator", `${simulator} node`],

  // The testbed knows no built-in system and no simulator. The command line passes them in.
  ["cluster/cli/(choose-driver|commands/(sim|scorecard))\\b", "cli", `${cli} simulator`],
  ["cluster/cli/commands/(lab|maelstrom)\\b", "cli", `${cli} labs maelstrom guests`],
  ["cluster/cli/", "cli", `${cli} explore-shell`],
  ["cluster/tools/build/", "build", `${cli} cli`],
].map(([folder, name, imports]) => ({ folder: new RegExp(`^${folder}`), name, imports }));

/** The only files of the other products that the code for stores may import, by the layer that imports them. */
const doors = {
  diagnose: ["applications/explore/plan/plan-starts.ts"],
  campaign: ["applications/explore/plan/plan-exploration.ts"],
  drivers: ["applications/call-proxy/proxy-core.ts", "simulation/registry/node-runtime.ts"],
  run: [
    "applications/explore/plan/plan-exploration.ts",
    "applications/explore/plan/plan-starts.ts",
    "applications/explore/stage/explore-command.ts",
    "applications/explore/stage/run-trials.ts",
    "applications/stages/drain.ts",
    "applications/stages/prove-inferences.ts",
    "applications/stages/resumed-work.ts",
    "applications/stages/warm-up.ts",
  ],
  systems: [
    "applications/files/command-steps.ts",
    "applications/files/eventually.ts",
    "applications/files/explorable.ts",
    "applications/files/local/convert-local.ts",
    "applications/files/local/local-keys.ts",
    "applications/files/local/read-local.ts",
    "applications/files/look-up.ts",
    "applications/files/program-lookups.ts",
    "applications/files/stand-ins/convert-stand-ins.ts",
    "applications/files/suite/open-suite.ts",
    "applications/files/suite/suite-key.ts",
  ],
};

/** Tests and benchmarks may import anything. */
const unrestricted = /\.(test|bench)\.ts$|\/testing\/|^cluster\/tools\/bench\//;

function layerOf(file) {
  return layers.find(({ folder }) => folder.test(file));
}

/** The layer that an import refers to, or null for a library that every layer may use. */
function targetOf(file, specifier) {
  if (specifier.startsWith(".")) {
    const path = posix.join(file, "..", specifier);
    const isDoor = doors[layerOf(file).name]?.some((door) => path === `cluster/${door}`);
    return isDoor ? null : layerOf(path)?.name;
  }
  if (/^node:(?!assert)/.test(specifier)) return "node";
  if (specifier.startsWith("porcupine-ts")) return "checker";
  return specifier === "dockerode" ? specifier : null;
}

/** Includes type imports and dynamic imports. */
function forbiddenImports(file, source) {
  const layer = layerOf(file);
  if (layer === undefined) return [`${file} is in no layer`];
  const targets = [null, layer.name, ...layer.imports.split(" ")];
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
    "reports/campaign/a.ts": 'import { a } from "../page/a.ts";',
    "nemesis/a.ts": 'import {\n  a,\n  b,\n} from "../cluster/systems/a.ts";',
    "cluster/systems/a.ts": 'const a = await import(\n  "../cli/a.ts"\n);',
    "cluster/systems/b.ts": 'import { a } from "../applications/files/find.ts";',
    "cluster/run/a.ts": 'import "../simulation/simulator/a.ts";',
    "cluster/drivers/process/a.ts": 'import Docker from "dockerode";',
    "cluster/simulation/simulator/a.ts": 'import { env } from "node:process";',
    "cluster/cli/a.ts": 'import { a } from "../simulation/built-in/a.ts";',
    "cluster/applications/explore/a.ts": 'import { a } from "./stage/a.ts";',
    "cluster/simulation/labs/a.ts": 'import { a } from "../../cli/a.ts";',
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

const faultNames = readdirSync("nemesis/faults").flatMap(
  (file) => /^[a-z-]+(?=\.ts$)/.exec(file) ?? [],
);
const anyFault = `"(${faultNames.join("|")})"`;
/** The other names are also ordinary words, such as the `kind` of a signal. */
const onlyFault = `"(${faultNames.filter((name) => /-|partition|membership|clog/.test(name)).join("|")})"`;

// A `need` is a capability, which may be spelled like a fault. A schedule may name the faults that it injects.
forbid("no code outside a fault compares fault names, instead of asking `traitsOf`", {
  // The call proxy and Maelstrom have their own names for what they do.
  outside: /^nemesis\/faults\/|\/call-proxy\/|\/maelstrom\/faults\.ts$/,
  patterns: [
    new RegExp(`(\\bfault|band\\.kind)("\\])?(\\.name)? [!=]== ${anyFault}`, "i"),
    new RegExp(`((?<!\\bneeds?) [!=]==|case) ${onlyFault}`),
    new RegExp(`${anyFault}[^\\]]*\\]\\.includes\\((String\\()?[\\w.]*(fault|kind)\\)`),
    new RegExp(`(faultKinds\\(.*\\)\\.includes|(fault|kind)\\.startsWith)\\(${anyFault}`),
    /switch \([\w.]*(fault|band\.kind)\)/,
  ],
  examples: [
    'step.fault === "disk"',
    'entry["fault"] !== "kill"',
    'band.kind === "wipe"',
    'name === "power-loss"',
    'case "partition":',
    '["kill", "pause"].includes(String(step.fault))',
    'faultKinds(spec).includes("dns")',
    'kind.startsWith("crash")',
    "switch (record.fault) {",
  ],
});
