import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import t, { type Test } from "tap";
import { readResult } from "../../reports/store/run-folder.ts";
import { launchBrowser, skip } from "../../reports/testing/browser.ts";
import { buildFolder } from "../drivers/docker/engine/build-folder.ts";
import { requireEngine } from "../drivers/docker/engine/engine.ts";
import { ensureNodeImage } from "../drivers/docker/engine/node-image.ts";
import { requireDocker } from "../drivers/docker/testing/require-docker.ts";
import { projectRoot } from "../interfaces/utilities/project.ts";
import { useWasiGo } from "../simulation/guests/wasi/testing/use-wasi-go.ts";
import { requireGo } from "../simulation/labs/testing/require-go.ts";
import { useOwnCache } from "../simulation/labs/testing/use-own-cache.ts";
import { writeLab } from "../simulation/labs/testing/write-lab.ts";
import { startCli } from "../tools/testing/cli.ts";
import { startRedis, withoutRedis } from "../tools/testing/redis-server.ts";
import {
  garblingStore,
  garblingSystem,
  garblingWorkload,
  localProject,
  staleWorkload,
} from "./testing/failing-projects.ts";
import {
  type Desk,
  type Expectation,
  followCommands,
  openDesk,
} from "./testing/printed-commands.ts";

const timeout = 3_600_000;
const docker = { ...(await requireDocker()), timeout };
const stale = { finding: /stale read/, limits: { shrink: "--budget 1h" } };
const real = { finding: /phantom read/, limits: { repro: "--runs 1", shrink: "--budget 1h" } };
const night = {
  "my tests/puts.yaml": staleWorkload,
  "my tests/night.yaml": `{ name: night, workloads: [puts.yaml], bugs: [M28], seeds: [1], shrink: 1h }`,
};

/** Runs `line`, follows all commands, and expects each of `kinds` among them. */
async function follow(
  t: Test,
  desk: Desk,
  line: string,
  expected: Expectation,
  ...kinds: RegExp[]
) {
  const { printed } = await desk.sh(line, expected.variables);
  const commands = await followCommands(t, desk, printed, expected);
  for (const kind of kinds) t.match(commands.join("\n"), kind, `${kind}`, { printed });
  return commands;
}

/** On a terminal, the user would confirm a downloaded folder instead. */
function trusting(limits: Expectation["limits"] = {}): NonNullable<Expectation["limits"]> {
  const flags = ["run", "repro", "shrink"].map((name) => [name, `${limits[name] ?? ""} --trust`]);
  return { ...limits, ...Object.fromEntries(flags) };
}

async function inBrowser(t: Test): Promise<Pick<Expectation, "readPage">> {
  const browser = await launchBrowser();
  t.teardown(browser.close);
  const readPage = async (file: string) => {
    const { page } = await browser.open(pathToFileURL(file).href);
    await page.waitForSelector("#page[data-ready]");
    return page
      .locator(".command code, .repeat code")
      .allTextContents()
      .finally(() => page.close());
  };
  return { readPage };
}

t.test("demo and check", { timeout }, async (t) => {
  const desk = openDesk(t);
  // Its suggestions for real nodes take a minute each, and are new tests.
  const expected = { ...stale, only: /^(?!.* run (quickstart( --bug M28)?$|workload\.yaml))/ };
  const line = "whitewater demo; whitewater check whitewater-runs/demo-* --report check.html";
  await follow(t, desk, line, { ...expected, limits: { shrink: null } }, /--seed 56/, / init /);
});

t.test("the commands of a simulated failure and of its shrunk run work", { timeout }, async (t) => {
  const desk = openDesk(t, { "my puts.yaml": staleWorkload });
  // The folder has the name of a built-in workload.
  const first = "whitewater run 'my puts.yaml' --driver sim --bug M28 --seed 1 --out quickstart";
  const { printed } = await desk.sh(first);

  const limits = { shrink: "--budget 1ms", repro: null, bundle: null };
  // The test of a sweep runs a second shrink, and the command in the shrunk file.
  const only = /^(?!npx|.* shrink .*shrunk)/;
  const commands = await followCommands(t, desk, printed, { finding: /stale read/, limits, only });

  t.match(commands.join("\n"), / run \.\/quickstart\n.* shrink .* run quickstart\/shrunk$/ms);
  const { repeat } = await readResult(join(desk.folder, "quickstart/shrunk"));
  t.match(repeat, / run quickstart\/shrunk$/, "the shrunk run does not name the original");
});

t.test("a sweep", { timeout }, async (t) => {
  const line = "whitewater sim 'my tests/puts.yaml' --bug M28 --seeds 1..2";
  await follow(t, openDesk(t, night), `${line}; ${line} --json`, stale, / --out /, /shrunk$/m);
});

t.test("a stored run with other flags", { timeout }, async (t) => {
  const first = "whitewater run -q 'my tests/puts.yaml' --driver sim --bug M28 --seed 1 --out ./-a";
  const line = `${first}; whitewater run --out b --nemesis ./-a/schedule.yaml --json -- -a`;
  const limits = { shrink: null };
  await follow(t, openDesk(t, night), line, { ...stale, limits }, / run \.\/-a .*--nemesis/);
});

t.test("a campaign and its shrunk finding, also after a download", { skip, timeout }, async (t) => {
  const desk = openDesk(t, night);
  const expected = { ...stale, ...(await inBrowser(t)) };
  const line = "whitewater campaign 'my tests/night.yaml' --driver sim --out ci";
  await follow(t, desk, line, expected, / run \S+shrunk$/m, / bundle \S+shrunk$/m);

  // The pages know where they are.
  const download = "mv ci 'an artifact'; rm -r 'my tests'";
  const only = /an artifact/;
  await follow(t, desk, download, { ...expected, only }, / run .*shrunk'$/m, / bundle .*shrunk'$/m);
});

t.test("a campaign on a worker", { skip: withoutRedis, timeout }, async (t) => {
  const queue = `redis://127.0.0.1:${await startRedis(t)}`;
  const worker = startCli(["worker", "--queue", queue, "--driver", "sim"], openDesk(t).folder);
  t.teardown(() => worker.child.kill("SIGKILL"));
  const desk = openDesk(t, {
    ...night,
    "night.yaml": "{ name: night, workloads: [my tests/puts.yaml], bugs: [M28], seeds: [1] }",
  });
  const line = `whitewater campaign night.yaml --driver sim --queue ${queue} --out ci`;
  const limits = { shrink: null, worker: null };
  await follow(t, desk, line, { ...stale, limits }, / run ci\/runs\//);
});

t.test("a Maelstrom program", { timeout }, async (t) => {
  const program = readFileSync(join(projectRoot, "cluster/simulation/maelstrom/testing/node.mjs"));
  const test =
    "whitewater maelstrom test --bin 'my node.mjs' -w echo --node-count 2 --time-limit 1";
  const expected = { ...real, finding: /protocol violation/ };
  const runs = { "--seed 1": /shrunk$/m, "--seeds 1..1": / --out /, "--real-time": / repro / };
  for (const [flags, kind] of Object.entries(runs)) {
    const desk = openDesk(t, { "my node.mjs": String(program) });
    const limits = { ...real.limits, ...(flags === "--real-time" && { shrink: null }) };
    await follow(t, desk, `${test} ${flags} memory`, { ...expected, limits }, kind);
  }
});

t.test("a downloaded run of local processes, and its repeats", { timeout }, async (t) => {
  const desk = openDesk(t, localProject);
  const expected = { ...real, variables: { STORE_LOGIN: "Zq7LEAK-of-commands" } };
  const first = `whitewater run -q "it's mine/load.yaml" --driver process --variant cache=on --out ci`;
  await desk.sh(`${first}; mv ci artifact; rm -r "it's mine"`, expected.variables);

  // The first command of the original run, and that in a shrunk file, need the user's files.
  const only = /^(?!.* --seed )/;
  const kinds = [/ run \S+-repro$/m, / run artifact\/shrunk$/m, / bundle artifact$/m];
  const limits = trusting(real.limits);
  await follow(t, desk, "whitewater report artifact", { ...expected, only, limits }, ...kinds);
  const { command } = JSON.parse(readFileSync(join(desk.folder, "artifact/shrink.json"), "utf8"));
  t.match(command, / run artifact\/shrunk$/);
});

t.test(
  "the commands of a variant with a secret work, also after a download",
  { timeout },
  async (t) => {
    const desk = openDesk(t, localProject);
    const variables = { STORE_LOGIN: "Zq7LEAK-of-commands" };
    const first = `whitewater run "it's mine/load.yaml" --driver process --variant cache=on --out 'ci/a run'`;
    const { printed } = await desk.sh(first, variables);
    const limits = { repro: null, shrink: null, bundle: null };
    const expected = { finding: /phantom read/, variables, limits };

    const commands = await followCommands(t, desk, printed, { ...expected, only: /--seed/ });

    t.match(commands, [/^STORE_LOGIN=.* --variant cache=on /]);
    t.notMatch(commands.join(), "LEAK");

    const moved = await desk.sh(
      `mv ci downloads; rm -r "it's mine"; whitewater report downloads/*`,
    );
    const only = /downloads/;
    const trusted = { ...expected, only, limits: { ...limits, run: "--trust" } };
    t.match(await followCommands(t, desk, moved.printed, trusted), [only]);
  },
);

t.test("a lab", { ...requireGo, timeout }, async (t) => {
  const kills = "faults: [{ fault: kill, nodes: all, every: 2s, for: 300ms }]";
  const desk = openDesk(t, { "my kills.yaml": kills });
  useOwnCache(join(desk.folder, "../cache"));
  writeLab(join(desk.folder, "my lab"), "a persist() that saves nothing");
  const line = "whitewater lab 'my lab' --driver process --nemesis 'my kills.yaml' --duration 6s";
  const limits = { repro: null, shrink: null };
  await follow(t, desk, line, { finding: /lost|stale/, limits }, / lab 'my lab' /, / run .*lab-/);
});

t.test("the tests of a lab", { ...useWasiGo(), timeout }, async (t) => {
  const course = join(projectRoot, "cluster/simulation/labs/seeds/testing/course");
  const line = `cp -r '${course}' 'my lab'; whitewater lab 'my lab' --seeds 1..30 --run Flaky`;
  await follow(t, openDesk(t), line, stale, / --run '\^TestFlaky\$' /);
});

/** Builds the store's image without the bug and with it, and returns the two names. */
async function buildImages(t: Test, desk: Desk): Promise<string[]> {
  const engine = await requireEngine();
  const quietly = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name: base } = await ensureNodeImage(engine, {}, quietly);
  const names = ["none", "cache"].map((bug) => `whitewater-commands-test:${process.pid}-${bug}`);
  for (const name of names) {
    const start = 'ENTRYPOINT ["node", "/store.cjs", "0.0.0.0:8080"]';
    const lines = `FROM ${base}\nCOPY store.cjs /\nENV BUG=${name.split("-").at(-1)}\n${start}\n`;
    writeFileSync(join(desk.folder, "store/Dockerfile"), lines);
    await buildFolder(engine, { build: join(desk.folder, "store") }, { name, ...quietly });
    t.teardown(() => engine.getImage(name).remove());
  }
  return names;
}

t.test("Docker: Compose variables", docker, async (t) => {
  const desk = openDesk(t, {
    "store/store.cjs": garblingStore,
    "load.yaml": garblingWorkload,
    "system.yaml": `${garblingSystem}compose: compose.yaml\nnodes: [db]`,
    "compose.yaml": `services: { db: { image: "\${IMAGE}", environment: [BUG, DB_URL] } }`,
  });
  const [good] = await buildImages(t, desk);
  const variables = { DB_URL: "db://me:Zq7LEAK-in-url@db/shop" };
  const line = `IMAGE=${good} BUG=cache whitewater run load.yaml --driver docker --out ci`;
  const limits = { ...real.limits, bisect: null };

  const commands = await follow(
    t,
    desk,
    line,
    { ...real, variables, limits },
    /BUG=cache .*shrunk/,
  );

  t.match(commands[0], /BUG=cache DB_URL="\$\{DB_URL\?.*db:\/\/\*\*\*@db\/shop\}" /);
  t.notMatch(commands.join(), "LEAK");
});

t.test("Docker: another image, and bisect", docker, async (t) => {
  const desk = openDesk(t, { "store/store.cjs": garblingStore, "load.yaml": garblingWorkload });
  const [good, bad] = await buildImages(t, desk);
  // With `files`, the shrunk workload names the user's system file, which has the good image.
  const keys = `nodes: 1\nimage: ${good}\nfiles: { /store.cjs: store/store.cjs }`;
  writeFileSync(join(desk.folder, "system.yaml"), garblingSystem + keys);
  const line = `whitewater run load.yaml --driver docker --image ${bad} --out ci`;
  const limits = { ...real.limits, bisect: "--confidence 50" };
  const expected = { ...real, limits, images: `${good},${bad}` };
  await follow(t, desk, line, expected, / bisect /, /shrunk\/workload.yaml .*--image /);
});
