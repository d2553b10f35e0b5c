import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { DataDirectory } from "../data-directory.ts";
import { load } from "../load.ts";
import { prepare } from "../prepare.ts";
import { runGuest } from "../testing/run-guest.ts";

const folder = t.testdir();

async function compile(source: string, name = "main.cjs") {
  writeFileSync(join(folder, name), source);
  return load(await prepare(join(folder, name), folder));
}

t.test("every source of randomness follows the seed", async (t) => {
  const open = await compile(`const node = require("crypto");
    for (const value of [Math.random(), Function("return Math.random()")(), crypto.randomUUID(), process.pid,
      crypto.getRandomValues(new Uint32Array(2)), node.randomBytes(8), node.randomInt(1e12)]) console.log(value);`);
  const run = async (seed: number) => (await runGuest(open(), { seed })).stdout;
  const [first, other, again] = [await run(1), await run(2), await run(1)];
  t.strictSame(again, first);
  t.equal(new Set([...first, ...other]).size, 14);
});

t.test("every clock shows virtual time", async (t) => {
  const open = await compile(`console.time("t"); setTimeout(() => {
    const year = new Intl.DateTimeFormat("en", { year: "numeric" });
    console.log(Date.now(), +new Date(), +new (new Date().constructor)(), Date.parse(Date()), performance.timeOrigin + 30_000);
    console.log(year.format(), year.formatToParts()[0].value);
    console.log(performance.now() / 1000 | 0, process.uptime() | 0, process.hrtime()[0], new Event("a").timeStamp / 1000 | 0);
    console.timeEnd("t");
  }, 30_000);`);
  const { stdout } = await runGuest(open());
  t.match(stdout, [/^(1700000030000 ?){5}$/, "2023 2023", /^30 30 30 30$/, "t: 30000.0"]);
});

t.test("an unsupported call is named, even if the program catches the error", async (t) => {
  const calls = {
    "net.createServer": 'require("net").createServer()',
    "worker_threads.Worker": 'new (require("worker_threads").Worker)("")',
    "crypto.subtle.digest": "crypto.subtle.digest()",
    "os.uptime": 'require("os").uptime()',
    "process.memoryUsage": "process.memoryUsage()",
    "WebAssembly.compile": "WebAssembly.compile()",
    MessageChannel: "new MessageChannel()",
    "reading /dev/stdin as a file": 'require("fs").readFileSync(0)',
    "a file outside the data directory (/app/a)": 'require("fs").existsSync(__dirname + "/a")',
    "a file outside the data directory (/home/user)":
      'require("fs").statSync(require("os").homedir())',
    "a file outside the data directory (/home/user/a)":
      'require("fs").statSync(process.env.HOME + "/a")',
    "loading node at run time": "require(process.title)",
  };
  for (const [call, source] of Object.entries(calls)) {
    const open = await compile(
      `require("http"); try { ${source} } catch {} console.log("on"); null.x`,
    );
    const ending = { kind: "unsupported", call };
    t.strictSame(await runGuest(open()), { stdout: [], stderr: [], ending });
  }
});

t.test("a crash names the line of the TypeScript source, and no other", async (t) => {
  const source =
    "enum A { B }\nfunction fail(a: A) {\n  throw new Error(A[a]);\n}\nsetTimeout(fail, 1, 0);";
  const { ending } = await runGuest((await compile(source, "main.ts"))());
  t.match(ending, { kind: "crash", reason: /^Error: B\n {4}at .*fail \(main.ts:3:9\)$/ });
  await t.rejects(compile("\nlet 1"), { name: "InputError", message: /main.cjs:2: / });
});

t.test("a restart keeps finished writes, but neither memory nor later writes", async (t) => {
  const open =
    await compile(`const fs = require("fs"); fs.appendFileSync("f", "a"); fs.appendFile("f", "b", () => {});
    console.log(fs.readFileSync("f", "utf8"), globalThis.seen); globalThis.seen = true;
    try { process.exit(); } finally { fs.appendFileSync("f", "c"); }`);
  const data = new DataDirectory();
  await runGuest(open(), { data });
  t.strictSame((await runGuest(open(), { data })).stdout, ["aa undefined"]);
});

t.test("time passes while a program polls with immediates", async (t) => {
  const open = await compile(`let polls = 0; (function poll() { polls++; setImmediate(poll); })();
    setTimeout(() => process.exit(polls < 3000 ? 0 : 1), 1000);`);
  t.strictSame((await runGuest(open())).ending, { kind: "exit", code: 0 });
});

t.test("errors of Node's own modules have no path of this machine", async (t) => {
  const open = await compile(
    'try { require("fs").statSync("a") } catch (e) { console.log(e.stack) }',
  );
  t.match(
    (await runGuest(open())).stdout.join(),
    /^Error: ENOENT: '.data.a'[^/]*main.cjs:1:[^/]*$/,
  );
});

t.test("what the bundler cannot translate does not count as a crash", async (t) => {
  await t.rejects(compile('import * as ok from "assert"; ok(1)', "a.ts"), /default import/);
  await t.rejects(compile("Deno.stdin.read()", "a.ts"), /a program for Deno/);
  const sloppy = await compile("with (console) log('real')");
  t.strictSame((await runGuest(sloppy())).stdout, ["real"]);
});

t.test("an asynchronous writeFile empties the file before it writes", async (t) => {
  const open =
    await compile(`const fs = require("fs"), show = () => console.log(fs.readFileSync("a", "utf8"));
    fs.writeFileSync("a", "old"); fs.writeFile("a", "new", show); setImmediate(show);`);
  t.strictSame((await runGuest(open())).stdout, ["", "new"]);
});

t.test("files have a limit, which counts only those that exist or are open", async (t) => {
  const endingOf = async (step: string) => {
    const open = await compile(`const fs = require("fs"), bytes = Buffer.alloc(1e5);
      try { for (let i = 0; i < 2000; i++) { ${step} } } catch {}`);
    return (await runGuest(open(), { data: new DataDirectory(2 ** 20) })).ending;
  };
  for (const step of [
    'fs.appendFileSync("a", bytes)',
    'fs.writeFileSync("a", ""); fs.truncateSync("a", 2 ** 40)',
    'fs.writeSync(fs.openSync("a", "w"), bytes); fs.rmSync("a")',
    'fs.mkdirSync("a" + i)',
  ])
    t.match(await endingOf(step), { call: "more than 1 MiB of files", isDiskFull: true });
  const replace = 'fs.writeFileSync("new", bytes); fs.renameSync("new", "a")';
  t.strictSame(await endingOf(replace), { kind: "exit", code: 0 });
});
