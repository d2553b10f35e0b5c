import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { callCli, callCliIn } from "../../cli/testing/call-cli.ts";
import type { CliEnd } from "../../tools/testing/cli.ts";
import { runUntilVerified } from "../../tools/testing/run-until-verified.ts";
import { buildLab, describeLab } from "./build-lab.ts";
import { findLabs } from "./find-labs.ts";
import { findSnapshots } from "./find-snapshots.ts";
import { checkGo } from "./go-tool.ts";
import { labs } from "./labs.ts";
import { contentOf } from "./testing/content-of.ts";
import { writeCounterIdLab } from "./testing/correct-variants.ts";
import { requireGo } from "./testing/require-go.ts";
import { useOwnCache } from "./testing/use-own-cache.ts";
import { editLab, writeLab, writeOldLab } from "./testing/write-lab.ts";
import { tryLab } from "./try-lab.ts";

useOwnCache(t.testdir());

const shortly = ["--driver", "process", "--nemesis", "none", "--duration", "1s"];
/** Each call gives a four times longer run, so that a retry on a slow machine reaches the minimum number of writes. */
function everLonger(): () => string[] {
  let calls = 0;
  return () => shortly.with(-1, `${4 ** calls++}s`);
}
const lab = (cwd: string, ...args: readonly string[]): Promise<CliEnd> =>
  callCliIn(cwd, "lab", ...args);

t.test(
  "an unfinished lab is reported, the next lab is built, and the folder is unchanged",
  requireGo,
  async (t) => {
    const folder = t.testdir({ src: {}, built: {} });
    const student = join(folder, "src");
    writeLab(student);
    // The lab's starter code, which responds but does nothing.
    const server = join(student, "kvraft1/server.go");
    const code = readFileSync(server, "utf8");
    writeFileSync(server, code.replace("*reply = done.put\n", "_ = done\n"));
    mkdirSync(join(student, "tester1"));
    writeFileSync(join(student, "tester1/persister.go"), "package tester\nfunc Mine() {}\n");
    const before = contentOf(student);
    const built = await callCli("lab", student, "--build", join(folder, "built"));
    t.match(
      built.stderr,
      /kvraft1 is not implemented yet: a clerk's first put failed: .* returned ""/,
    );
    t.match(built, { code: 0, stderr: /kvsrv1: one in-memory server/ }, built.stderr);
    t.same(built.stderr.match(/^\S+(?= differs from the course's)/gm), ["tester1/persister.go"]);
    t.match(built.stdout, /Next:\n.* run .*\/built\/workload\.yaml\n$/);
    t.same(contentOf(student), before);

    const longer = everLonger();
    const { sentence, repeat } = await runUntilVerified(async () =>
      JSON.parse((await lab(student, ".", ...longer(), "--seed", "7", "--json")).stdout),
    );
    t.match(sentence, /Only kvsrv1 was tested, because kvraft1 is not implemented yet/);
    t.match(sentence, /your changes to tester1\/persister\.go were not tested/i);
    t.match(
      repeat,
      / lab \. --lab kvsrv1 --driver process --nemesis none --duration \d+s --seed 7$/,
    );

    writeFileSync(server, `${code}\nvar broken = tester.Mine\n`);
    const course = findLabs(student, "kvraft1");
    const into = join(folder, "broken");
    for (const lab of course.labs) {
      await t.rejects(buildLab({ course, lab, into, cache: into, findsRaces: false }), {
        name: "InputError",
        message:
          /kvraft1 does not compile:\n[\s\S]*kvraft1\/server\.go:\d+:\d+: [\s\S]*Mine is declared in tester1/,
      });
    }
  },
);

t.test("a lab that prints endlessly is reported, before or after the run", requireGo, async (t) => {
  const folder = t.testdir({ src: {} });
  writeLab(join(folder, "src"));
  const server = join(folder, "src/kvsrv1/server.go");
  const code = readFileSync(server, "utf8").replace("import (", 'import (\n"fmt"\n"os"\n"strings"');
  const printing = (when: string) => {
    const prints = `for at := 0; os.Args[1] == "${when}" && at < 1e4; at++ { fmt.Println(strings.Repeat("x", 1e5)) }`;
    writeFileSync(server, code.replace(/^func StartKVServer.*$/m, `$&\n${prints}`));
    return lab(folder, "src", "--lab", "kvsrv1", ...shortly);
  };
  t.match(await printing("try"), { code: 64, stderr: /kvsrv1 printed more than 50 MB.*Debug/ });
  t.match(await printing("serve"), {
    code: 64,
    stderr: /your server n1 printed more than 50 MB/,
  });
});

t.test("servers are configured to take snapshots if the lab implements them", async (t) => {
  const into = t.testdir();
  const [lab] = labs;
  if (lab === undefined) throw new Error("there is one");
  for (const [hasSnapshots, size] of [
    [false, -1],
    [true, 1000],
  ] as const) {
    await describeLab({ lab, into, hasSnapshots, isKept: false });
    t.match(readFileSync(join(into, "system.yaml"), "utf8"), `MAXRAFTSTATE: ${size}\n`);
  }
});

t.test(
  "labs from 2024 and earlier build, work, and get different random numbers",
  requireGo,
  async (t) => {
    const folder = t.testdir({ src: {}, built: {} });
    writeOldLab(join(folder, "src"));
    for (const name of ["kvraft", "kvsrv"]) {
      const code = `package ${name}\nimport "math/rand"\nfunc init() { println(rand.Int63()) }\n`;
      writeFileSync(join(folder, "src", name, "draw.go"), code);
    }
    const course = findLabs(join(folder, "src"));
    t.same(
      course.labs.map(({ name }) => name),
      ["kvraft", "kvsrv"],
    );
    for (const lab of course.labs) {
      const into = join(folder, "built", lab.name);
      await buildLab({ course, lab, into, cache: into, findsRaces: false });
      t.same(await tryLab(join(into, "lab"), lab), { kind: "done" });
      const draw = () => Number.parseInt(String(spawnSync(join(into, "lab")).stderr), 10);
      t.ok(Math.abs(draw() - draw()) > 0, "two servers do not draw the same ids");
    }
  },
);

t.test("clerks may take their ids from a package-level counter", requireGo, async (t) => {
  const folder = t.testdir({ src: {} });
  writeCounterIdLab(join(folder, "src"));
  editLab(join(folder, "src"), "kvsrv/server.go", "\treturn &KV", 'println("up")\nreturn &KV');
  const longer = everLonger();
  const { verdict, sentence, stderr } = await runUntilVerified(async () => {
    const flags = ["--lab", "kvsrv", ...longer(), "--json", "--verbose"];
    const { stdout, stderr } = await lab(folder, "src", ...flags);
    return { ...JSON.parse(stdout), stderr };
  });
  t.equal(verdict, "valid", sentence);
  t.match(stderr, /n1\W+up$/m, "--verbose prints the output of the servers");
});

t.test("a lab without a leader is distinguished from a lab that crashes", async (t) => {
  const folder = t.testdir();
  const program = join(folder, "lab");
  const tell = (script: string) => {
    writeFileSync(program, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    return tryLab(program, { name: "kvraft1", described: ".", nodes: 3, hidden: [] });
  };
  t.match(await tell(`echo '{"stage":"leader"}'`), {
    kind: "not-done",
    why: /never elected a leader/,
  });
  t.match(await tell("echo noise; echo 'panic: index' >&2; echo 'raft.go:7' >&2; exit 2"), {
    kind: "crashed",
    exit: { lastLines: ["panic: index", "raft.go:7"] },
  });
  t.match(await tell("kill -KILL $$"), { kind: "not-done" }, "the machine's doing is no finding");
});

t.test("a wrong folder is rejected, and the error names the right one", async (t) => {
  const folder = t.testdir({ src: { "go.mod": "module 6.5840\n\ngo 1.22\n", mr: {} }, other: {} });
  const src = join(folder, "src");
  t.throws(() => findLabs(folder), { name: "InputError", message: `lab ${src}` });
  t.throws(() => findLabs(join(src, "mr")), { name: "InputError", message: `lab ${src}` });
  t.throws(() => findLabs(join(folder, "none")), { message: /is not a folder/ });
  t.throws(() => findLabs(join(folder, "other")), { message: /has no go\.mod/ });
  t.throws(() => findLabs(src), { message: /has no key-value lab/ });
  t.throws(() => findLabs(src, "kvraft2"), { message: /did you mean kvraft\d?\?/ });
});

t.test("if Go is missing or too old, the error says which version to install", async (t) => {
  const bin = t.testdir();
  const path = process.env["PATH"];
  t.teardown(() => {
    process.env["PATH"] = path;
  });
  process.env["PATH"] = `${bin}:${path}`;
  const install = (script: string) =>
    writeFileSync(join(bin, "go"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  install("echo go1.19.8");
  const tooOld = {
    code: "E_GO",
    message: /Go 1\.19 is installed, but the lab needs 1\.22.*go\.dev/,
  };
  await t.rejects(checkGo("1.22.1"), tooOld);
  await checkGo("1.15");
  install("echo go1.21.0");
  await checkGo("1.22");
  install("exit 127");
  await t.rejects(checkGo("1.22"), { code: "E_GO", message: /Go was not found.*1\.22/ });
});

t.test("snapshots are detected if the lab passes them to Raft", async (t) => {
  const folder = t.testdir();
  writeLab(folder);
  const course = findLabs(folder, "kvraft1");
  const [kvraft] = course.labs;
  if (kvraft === undefined) throw new Error("there is one");
  const rsm = join(folder, "kvraft1/rsm");
  mkdirSync(rsm);
  writeFileSync(join(rsm, "rsm.go"), "// rf.Snapshot(1, nil)\ndata := sm.Snapshot()\n");
  writeFileSync(join(rsm, "test.go"), "rf.Snapshot(1, nil)\n");
  t.equal(await findSnapshots(course, kvraft), false);
  writeFileSync(join(rsm, "rsm.go"), "rsm.rf.Snapshot(index, data)\n");
  t.equal(await findSnapshots(course, kvraft), true);
  rmSync(rsm, { recursive: true });
});

t.test(
  "a crash is a finding, with its stack, and no other lab takes its place",
  requireGo,
  async (t) => {
    const folder = t.testdir({ src: {} });
    const student = join(folder, "src");
    const crashed = join(folder, "crashed");
    const crash = (file: string, after: RegExp, when: string) => {
      writeLab(student);
      const code = readFileSync(join(student, file), "utf8");
      const planted = `$&\nif ${when} { marks.Create(${JSON.stringify(crashed)}); panic("planted") }`;
      writeFileSync(
        join(student, file),
        code.replace(after, planted).replace(/^package .*/m, '$&\nimport marks "os"'),
      );
    };
    crash("kvraft1/server.go", /^func \(kv \*KVServer\) Put.*$/m, "true");
    t.match(await callCli("lab", student, ...shortly), {
      code: 1,
      stdout: /kvraft1 crashed .*panic: planted[\s\S]*\n +\S+kvraft1\/server\.go:\d+/,
    });

    crash("kvsrv1/client.go", /^func \(ck \*Clerk\) Put.*$/m, "version == 9");
    rmSync(crashed);
    // On a busy machine, a short run can end before that version. A run with a crash is never repeated.
    const longer = everLonger();
    const run = () => lab(folder, "src", "--lab", "kvsrv1", ...longer());
    let ended = await run();
    for (let runs = 1; runs < 4 && !existsSync(crashed); runs++) ended = await run();
    const { code, stdout } = ended;
    t.equal(code, 1);
    t.match(stdout, /a clerk crashed: panic: planted[\s\S]*kvsrv1\/client\.go:\d+/);
    t.notMatch(stdout, "did not test enough");
  },
);
