import { execFileSync } from "node:child_process";
import { join } from "node:path";
import t from "tap";
import { prepare } from "./prepare.ts";

const programs = [
  ["watchdog", "for (;;);"],
  ["watchdog", "process.stdin.on('data', () => { for (;;) console.log('again'); });"],
  ["watchdog", "setTimeout(async () => { for (;;) await 0; });"],
  ["watchdog", "(function again() { process.nextTick(again); })();"],
  ["unsupported", "for (;;) try { require('fs').readSync(0, Buffer.alloc(1)); } catch {}"],
  ["exit", "process.stdin.on('data', async () => process.exit(await 0));"],
] as const;

t.test("the watchdog ends each kind of endless loop, and the thread stays usable", async (t) => {
  const files = Object.fromEntries(programs.map(([, source], place) => [`${place}.cjs`, source]));
  const folder = t.testdir(files);
  const prepared = await Promise.all(
    Object.keys(files).map((name) => prepare(join(folder, name), folder)),
  );
  const main = [
    "--import=./.ci/typescript.mjs",
    "cluster/simulation/guests/testing/watchdog-main.ts",
  ];
  const output = execFileSync(process.execPath, [...main, ...prepared.map(({ file }) => file)]);
  t.strictSame(
    String(output).trim().split("\n"),
    programs.map(([kind]) => kind),
  );
});
