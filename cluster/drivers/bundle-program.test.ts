import { spawnSync } from "node:child_process";
import { globSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t from "tap";
import { bundleModule, bundleProgram } from "./bundle-program.ts";

const programFile = fileURLToPath(new URL("../tools/testing/echo.ts", import.meta.url));
const bug = {
  id: "E1",
  file: fileURLToPath(new URL("../tools/testing/echo-bug.ts", import.meta.url)),
};

t.test("only the build with a planted bug contains the bug's code", async (t) => {
  const correct = await bundleProgram({ programFile });
  const planted = await bundleProgram({ programFile, bug });

  const text = (code: Uint8Array): string => Buffer.from(code).toString();
  t.notMatch(text(correct.code), /planted|plantBug/);
  t.match(text(planted.code), /planted/);
  t.not(correct.hash, planted.hash);
});

t.test("the same sources give the same hash, and the bundle contains no local path", async (t) => {
  const [first, second] = [
    await bundleProgram({ programFile }),
    await bundleProgram({ programFile }),
  ];

  t.equal(first.hash, second.hash);
  t.notOk(Buffer.from(first.code).includes(fileURLToPath(new URL("..", import.meta.url))));
});

t.test("a bundle is one CommonJS file that declares what it needs", async (t) => {
  const { code } = await bundleProgram({ programFile });
  const file = join(t.testdir(), "node.cjs");
  writeFileSync(file, code);

  const { status, stdout } = spawnSync(process.execPath, [file], { encoding: "utf8", env: {} });

  t.equal(status, 1);
  t.match(stdout, /WHITEWATER_NODE/);
});

t.test("a file that is missing is an error", async (t) => {
  await t.rejects(bundleProgram({ programFile: "/nowhere/program.ts" }), /nowhere/);
  await t.rejects(bundleModule("./nowhere/main"), /nowhere/);
});

t.test("the programs inside nodes call nothing that Node.js 18 lacks", async (t) => {
  const folder = fileURLToPath(new URL(".", import.meta.url));
  const programs = globSync(
    [
      "**/*-main.ts",
      "../{systems,applications}/**/*-main.ts",
      "../simulation/built-in/**/program.ts",
      "../cli/doctor/clock-program.ts",
    ],
    { cwd: folder },
  );
  // esbuild lowers syntax, but not the standard library.
  const newer =
    /\b(Map|Object)\.groupBy\b|\bPromise\.(withResolvers|try)\b|\bRegExp\.escape\b|\bArray\.fromAsync\b|\.(toSorted|toReversed|toSpliced|toArray|isSubsetOf|isDisjointFrom|getOrInsert|getOrInsertComputed)\(|\bnew (Async)?DisposableStack\b|\bimport_node_crypto\d*\.hash\b/;

  t.ok(programs.length > 10);
  for (const program of programs) {
    const { code } = await bundleModule(`./${program.replace(/\.ts$/, "")}`);
    t.equal(newer.exec(Buffer.from(code).toString())?.[0], undefined, program);
  }
});
