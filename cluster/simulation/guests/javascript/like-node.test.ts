import { spawnSync } from "node:child_process";
import { join } from "node:path";
import t from "tap";
import { load } from "../load.ts";
import { prepare } from "../prepare.ts";
import { runGuest } from "../testing/run-guest.ts";

// Each program runs in real Node.js and in the simulator, and must print the same lines and end in the same way.

const input = ["one", "twö €", "end"];
const prelude = `const log = console.log; const take = (line) => { log(line); if (line === "end") process.exit(3); };\n`;
const order = `
  const round = (name) => {
    Promise.resolve().then(() => { log(name, "promise"); process.nextTick(log, name, "late tick"); }).then(() => log(name, "promise 2"));
    process.nextTick(() => { log(name, "tick"); process.nextTick(log, name, "tick 2"); });
    queueMicrotask(() => log(name, "microtask"));
  };
  round("main");
  setTimeout(() => {
    setImmediate(() => { round("a"); clearImmediate(never); setImmediate(() => { setTimeout(round, 2, "c"); setTimeout(round, 2, "d"); }); });
    const never = setImmediate(log, "never");
    setImmediate(round, "b");
  });`;

const programs: Record<string, string> = {
  "order.cjs": order,
  "order.mjs": order,
  "awaiting-order.mjs": `${order} await 0;`,
  "timers.mjs": `
    import { setTimeout as sleep, setInterval as every } from "node:timers/promises";
    import { promisify } from "util";
    import { once } from "events";
    clearTimeout(+setTimeout(log, 1, "never"));
    setInterval(log, 50_000, "never").unref();
    let count = 0;
    await new Promise((done) => setInterval(function () { log(++count); if (count === 3) done(clearInterval(this)); }, 1));
    await new Promise((done) => { const timer = setTimeout(() => (++count < 6 ? timer.refresh() : done()), 1); });
    log(count, await sleep(1, "slept"), await promisify(setTimeout)(1, "promised"));
    await sleep(50_000, 0, { signal: AbortSignal.timeout(2) }).catch((error) => log(error.code, error.cause.name));
    for await (const value of every(1, "tick")) if (log(value) || ++count > 7) break;
    for (const end = Date.now() + 3; Date.now() < end; );
    process.on("exit", (code) => log("exit", code)).exitCode = 4;
    await once(process, "beforeExit");`,
  "line-events.cjs": `require("readline").createInterface({ input: process.stdin, output: process.stdout, terminal: false }).on("line", take);`,
  "line-loop.mjs": `import * as readline from "node:readline"; import { stdin } from "node:process";
    for await (const line of readline.createInterface(stdin)) { await new Promise((done) => setTimeout(done, 2)); take(line); }`,
  "question.mjs": `import readline from "readline/promises"; const lines = readline.createInterface({ input: process.stdin });
    log(await lines.question("")); lines.close();`,
  "data.cjs": `process.stdin.setEncoding("utf8").on("data", (text) => text.trim().split("\\n").forEach(take));`,
  "readable.cjs": `process.stdin.on("readable", () => String(process.stdin.read()).trim().split("\\n").forEach(take));`,
  "descriptor.cjs": `require("readline").createInterface(require("fs").createReadStream("", { fd: 0 })).on("line", take);`,
  "web-stream.mjs": `import { Readable } from "stream";
    for await (const text of Readable.toWeb(process.stdin).pipeThrough(new TextDecoderStream())) text.trim().split("\\n").forEach(take);`,
  "modules.mjs": `import { value } from "./waits.mjs"; import sloppy from "./sloppy.cjs"; import { fileURLToPath } from "url";
    export const name = class Named {}.name;
    log(value, sloppy, name, (await import("node:path")).join("a", "b"), process.argv[1] === fileURLToPath(import.meta.url));`,
  "modules.cjs": `log(require.main === module, require("./sloppy.cjs"), require("./strict.cjs"), process.argv.slice(2));
    try { require("not-installed"); } catch (error) { log(error.code); }`,
  "classes.cjs": `const value = { list: [1], map: new Map([[{}, new Set([new Date(5)])]]) };
    require("assert").deepStrictEqual(structuredClone(value), value);
    class Mine extends Error {} class Later extends Date {}
    try { require("fs").readFileSync("absent"); } catch (error) { log(error instanceof Error, error instanceof Mine); }
    log(value, Buffer.from("a") instanceof Uint8Array, new Later() instanceof Later, new Date() instanceof Date, typeof Date());`,
  "files.mjs": `import fs from "fs"; import { open, readFile } from "fs/promises"; import { once } from "events";
    fs.mkdirSync("a/b", { recursive: true }); fs.writeFileSync("a/x", "hello"); fs.appendFileSync("a/x", " wörld");
    const fd = fs.openSync("a/x", "r+"); fs.renameSync("a/x", "a/y"); fs.writeSync(fd, "J"); fs.writeSync(fd, "!", 14); fs.fsyncSync(fd);
    const part = Buffer.alloc(6); log(fs.readSync(fd, part, 1, 4, null), part, fs.fstatSync(fd).size, fs.readFileSync("a/y"));
    fs.ftruncateSync(fd, 2); fs.ftruncateSync(fd, 4); fs.closeSync(fd);
    log(fs.readdirSync("a"), fs.existsSync("a/x"), await readFile("a/y", "hex"), fs.statSync("a").isDirectory());
    for (const call of [() => fs.mkdirSync("a"), () => fs.rmdirSync("a"), () => fs.readFileSync("a"), () => fs.openSync("a/y", "wx"),
      () => fs.writeFileSync("c/d", ""), () => fs.writeSync(fs.openSync("a/y"), "x"), () => fs.renameSync("a", "a/b/c")]) {
      try { call(); } catch (error) { log(error.code); }
    }
    const handle = await open("log", "a+"); log((await handle.write("1")).bytesWritten); await handle.sync(); await handle.close();
    const stream = fs.createWriteStream("log", { flags: "a" }); stream.write("2"); stream.write("3"); await once(stream.end("4"), "close");
    for await (const text of fs.createReadStream("log", "utf8")) log(text);
    fs.rmSync("a", { recursive: true }); fs.readFile("a/y", (error) => fs.writeSync(1, error.code + "\\n"));`,
  "crypto.cjs": `const { randomUUID, randomBytes, randomInt, randomFillSync, createHash } = require("crypto");
    log(/^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/.test(randomUUID()), randomInt(1), randomInt(5, 6));
    log(createHash("md5").update("a").digest("hex"), randomFillSync(new BigUint64Array(3), 1, 1).map((n) => BigInt(n > 0)));
    randomBytes(3, (error, bytes) => log(error, bytes.length));`,
  "strict.mjs": `import "fs"; log("before"); undeclared = 1;`,
  "throw.cjs": `process.on("exit", log); setTimeout(() => { Promise.resolve().then(() => log("never")); null.x; });`,
  "reject.mjs": `log("before"); Promise.reject(new Error("no")); setTimeout(log, 1, "never");`,
  "handlers.cjs": `process.on("uncaughtException", (error, origin) => log(error.message, origin));
    const late = Promise.reject(new Error("handled in time"));
    queueMicrotask(() => process.nextTick(() => late.catch(() => {})));
    Promise.reject(new Error("first"));
    setTimeout(() => { process.on("unhandledRejection", (reason) => log(reason)); Promise.reject(7); queueMicrotask(() => { throw new Error("second"); }); });`,
  "caught-exit.cjs": `process.stdout.write("no line break"); try { process.exit(258); } catch { log("never"); }`,
};

for (const [name, source] of Object.entries(programs)) {
  t.test(`${name} behaves as in Node.js`, async (t) => {
    const cwd = t.testdir({
      [name]: prelude + source,
      "waits.mjs": "export const value = await new Promise((done) => setTimeout(done, 1, 42));",
      "sloppy.cjs": "undeclared = 1; module.exports = [undeclared, require.main === module];",
      "strict.cjs": '"use strict"; module.exports = (function () { return typeof this; })();',
    });
    const options = { cwd, env: {}, input: `${input.join("\n")}\n`, encoding: "utf8" } as const;
    const real = spawnSync(process.execPath, [name, "argument"], options);
    const guests = load(await prepare(join(cwd, name), cwd))();
    const { stdout, ending } = await runGuest(guests, { input, args: ["argument"] });
    t.strictSame(stdout, real.stdout.trimEnd().split("\n"));
    t.has(ending, real.status === 1 ? { kind: "crash" } : { kind: "exit", code: real.status });
  });
}
