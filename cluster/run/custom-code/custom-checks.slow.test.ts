import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import t, { type Test } from "tap";
import { splitWords } from "../../interfaces/utilities/split-words.ts";
import { startCli } from "../../tools/testing/cli.ts";
import { runExamples, writeExamples } from "../../tools/testing/manual.ts";

const page = "cluster/docs/workloads/custom-checks.md";

/** A folder of the test's own, with the manual's example files. */
function openProject(t: Test) {
  const folder = t.testdir();
  writeExamples(page, folder);
  process.env["XDG_STATE_HOME"] = join(folder, "state");
  const start = (command: string) => startCli(splitWords(command), folder);
  const cli = (command: string) => start(command).ended;
  const read = (name: string): string => readFileSync(join(folder, name), "utf8");
  const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
  const withCheck = (name: string, entry: string): void =>
    write(name, read("lock.yaml").replace(/\{ checker: .*/, `{ ${entry} }`));
  return { folder, start, cli, read, write, withCheck };
}

const failingLockRun = "run lock.yaml --driver sim --seed 1 --bug L1 --out lock-run";

async function until(isTrue: () => boolean): Promise<void> {
  while (!isTrue()) await sleep(50);
}

t.test("the manual's examples pass, and find the planted bugs", async (t) => {
  const { folder, read } = openProject(t);
  const codes: Record<string, number | null> = {};
  for await (const { command, code } of runExamples(page, folder)) codes[command] = code;
  const [valid, invalid] = [0, 1];
  t.strictSame(codes, {
    "run lock.yaml --driver sim --seed 1": valid,
    [failingLockRun]: invalid,
    "check lock-run --model ./lock.mjs": invalid,
    "run reads.yaml --driver sim --seed 1": valid,
    "run reads.yaml --driver sim --seed 1 --bug M28 --out reads-run": invalid,
    "check reads-run": invalid,
  });
  t.match(JSON.parse(read("reads-run/result.json")).checks.slice(0, 2), [
    { checker: "invariant.mjs", verdict: "invalid", class: "custom" },
    { checker: "python3 invariant.py", verdict: "invalid", class: "custom" },
  ]);
});

t.test(
  "the report of a history in another format shows the operations that were named",
  async (t) => {
    const { cli, read } = openProject(t);
    await cli(failingLockRun);
    await cli("export lock-run --format edn --out lock.edn");
    for (const history of ["lock-run", "lock.edn"]) {
      const { stdout } = await cli(`check ${history} --model lock.mjs --report lock.html --json`);
      const {
        index,
        process: client,
        f,
        key,
      } = JSON.parse(stdout).core.find((one: { f: string }) => one.f === "acquire");
      const text = read("lock.html").replace(/<[^>]+>/g, " ");
      t.ok(new RegExp(`[◆◇] ${index} +${client} +n1 [ .\\ds]+${f} ${key}`).test(text), history);
    }
  },
);

t.test("the examples of init checker find their bugs", async (t) => {
  const { cli } = openProject(t);
  for (const from of ["javascript", "python", "model"]) {
    const { stdout } = await cli(`init checker --from ${from}`);
    const ends = [];
    for (const [, next = ""] of stdout.matchAll(/ ((?:run|check) .*)/g)) ends.push(await cli(next));
    t.match(ends.at(-1), { code: 1, stdout: /Custom check violation/ }, from);
  }
});

t.test("sweeps and campaigns count custom checks", async (t) => {
  const { cli, read, write } = openProject(t);
  t.match(await cli("sim lock.yaml --seeds 1..2 --bug L1 --jobs 1"), {
    code: 1,
    stdout: /2 invalid/,
  });
  write("c.yaml", "name: c\nworkloads: [lock.yaml]\nbugs: [L1]\nseeds: 1..1\n");
  const { code, stdout } = await cli("campaign c.yaml --driver sim --out campaign");
  t.equal(code, 1);
  t.match(stdout.replace(/\s+/g, " "), /custom check violation, lock\.mjs/i);
  t.match(read("campaign/junit.xml"), /<failure message="Custom check violation/);
});

t.test("a stored run repeats from its copies, but only if it is trusted", async (t) => {
  const { folder, start, cli, write, withCheck } = openProject(t);
  write(
    "marks.mjs",
    `import { writeFileSync } from "node:fs";
    writeFileSync(${JSON.stringify(join(folder, "executed"))}, "");
    export default () => (console.log("noise"), { verdict: "invalid", reason: "always" });`,
  );
  const wasExecuted = (): boolean => {
    const exists = existsSync(join(folder, "executed"));
    rmSync(join(folder, "executed"), { force: true });
    return exists;
  };
  withCheck("marks.yaml", "checker: ./marks.mjs");
  t.has(await cli("validate marks.yaml"), { code: 0 });
  t.notOk(wasExecuted(), "validate");
  t.has(JSON.parse((await cli("run marks.yaml --driver sim --out own --json")).stdout), {
    verdict: "invalid",
  });
  t.ok(wasExecuted(), "run");
  rmSync(join(folder, "marks.mjs"));
  cpSync(join(folder, "own"), join(folder, "foreign"), { recursive: true });

  t.match(await cli("check foreign"), { code: 64, stderr: /checks\/marks.mjs\n.*--trust/ });
  t.has(await cli("report own"), { code: 0 });
  const server = start("serve --store . --port 0 --json");
  let printed = "";
  for (const stream of [server.child.stdout, server.child.stderr])
    stream?.on("data", (chunk) => (printed += chunk));
  await until(() => /http:[^\s"]+/.test(printed) || server.child.exitCode !== null);
  const [url = ""] = /http:[^\s"]+/.exec(printed) ?? [];
  for (const path of ["", "store/own/report.html"])
    t.ok((await fetch(new URL(path, url))).ok, path);
  server.child.kill();
  await server.ended;
  t.notOk(wasExecuted(), "check without trust, report and serve");

  for (const command of ["check own --json", "check foreign --trust --json"]) {
    const { stdout, stderr } = await cli(command);
    t.has(JSON.parse(stdout), { verdict: "invalid", checker: "marks.mjs" }, command);
    t.match(stderr, /noise/);
  }
  t.match(await cli("run foreign"), {
    code: 64,
    stderr: /these custom checks and faults:\n.*marks.mjs/,
  });
  t.match(await cli("run foreign --trust"), { code: 1 });
});

t.test("a broken checker is unknown, and a broken model stops the run early", async (t) => {
  const { folder, cli, write, withCheck } = openProject(t);
  await cli(failingLockRun);
  for (const [body, reason, flags = ""] of [
    ["() => {\nnull.x }", /TypeError: .*\(at broken.mjs:2\)/],
    ["() => { for (;;); }", /timed out after 2 s/, "--timeout 2s"],
    ["() => process.exit(0)", /called process.exit/],
    ["() => new Promise(() => {})", /never resolved/],
    ["{}", /expected `export default defineChecker/],
  ] as const) {
    write("broken.mjs", `export default ${body}`);
    const { code, stdout } = await cli(`check lock-run --checker broken.mjs --json ${flags}`);
    t.match({ code, ...JSON.parse(stdout) }, { code: 2, reason }, body);
  }
  withCheck("broken.yaml", "checker: linearizable, model: broken.mjs");
  t.match(await cli("run broken.yaml --out never"), { code: 64, stderr: /cannot load the model/ });
  t.notOk(existsSync(join(folder, "never")));
});

t.test("no process of a check outlives Whitewater", async (t) => {
  const { start, read, write, withCheck } = openProject(t);
  withCheck("hangs.yaml", `program: "sh -c 'sleep 1000 & echo $! > pid; wait'"`);
  // A killed orphan stays a zombie where nothing reaps it.
  const isGone = (pid: string): boolean => {
    try {
      return /\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
    } catch {
      return true;
    }
  };
  for (const signal of ["SIGINT", "SIGKILL"] as const) {
    write("pid", "");
    const { child, ended } = start("run hangs.yaml --driver sim");
    await until(() => read("pid").endsWith("\n"));
    child.kill(signal);
    t.equal((await ended).code, signal === "SIGINT" ? 130 : null);
    await until(() => isGone(read("pid").trim()));
  }
});
