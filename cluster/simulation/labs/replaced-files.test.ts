import { execFileSync } from "node:child_process";
import { appendFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { Lab } from "./labs.ts";
import { explainMissingNames, findChangedFiles, fingerprintOf } from "./replaced-files.ts";
import { contentOf } from "./testing/content-of.ts";

const lab: Lab = {
  name: "kvraft",
  described: "kvraft",
  nodes: 3,
  hidden: ["raft/config.go", "raft/persister.go", "kvraft/config.go"],
};
const persister = 'package raft\n\n// Saves.\nfunc Save() { print("http://a") }\n';

t.test("the persister is compared with the course's, ignoring comments and layout", async (t) => {
  const folder = t.testdir({ raft: {} });
  const changedWith = (source: string) => {
    writeFileSync(join(folder, "raft/persister.go"), source);
    return findChangedFiles(folder, lab, [fingerprintOf(persister)]);
  };
  t.same(await changedWith(persister), []);
  t.same(await changedWith(`/* Mine. */\r\n${persister.replace("{ ", "{ // Mine.\r\n\t")}`), []);
  t.same(await changedWith(`${persister}func Load() {}\n`), ["raft/persister.go"]);
  t.same(await changedWith(persister.replace("//a", "//b")), ["raft/persister.go"]);
});

t.test("other replaced files are compared with the course's commits", async (t) => {
  const repository = t.testdir({
    src: {
      labrpc: { "labrpc.go": "package labrpc\n", "test_test.go": "package labrpc\n" },
      raft: { "config.go": "package raft\n", "raft.go": "package raft\n" },
      kvraft: { "config.go": "package kvraft\n" },
    },
  });
  const folder = join(repository, "src");
  // Git hooks set variables that would point these commands at the project's own repository.
  for (const name of Object.keys(process.env)) {
    if (name.startsWith("GIT_")) delete process.env[name];
  }
  const git = (...args: readonly string[]) => execFileSync("git", args, { cwd: repository });
  const commit = (name: string) => {
    git("add", ".");
    const flags = ["--no-verify", "--no-gpg-sign", `--author=${name} <${name}@example.com>`];
    git("commit", "-q", "-m", "update", ...flags);
  };
  let count = 0;
  const edit = (file: string) => appendFileSync(join(folder, file), `var v${++count} int\n`);
  const changed = () => findChangedFiles(folder, lab);

  git("init", "-q");
  git("config", "user.name", "student");
  git("config", "user.email", "student@example.com");
  t.same(await changed(), [], "nothing is known without a commit");
  commit("student");
  t.same(await changed(), [], "the student's copy of the course's files");
  edit("raft/config.go");
  commit("course");
  t.same(await changed(), [], "an update by the course");
  edit("raft/raft.go");
  edit("labrpc/test_test.go");
  appendFileSync(join(folder, "kvraft/config.go"), "// A note.\n");
  t.same(await changed(), [], "the solution, tests and comments");

  edit("labrpc/labrpc.go");
  t.same(await changed(), ["labrpc/labrpc.go"], "an uncommitted edit");
  commit("student");
  edit("raft/config.go");
  commit("student");
  const before = contentOf(repository);
  t.same(await changed(), ["raft/config.go", "labrpc/labrpc.go"], "committed edits");
  t.same(contentOf(repository), before);
});

t.test("a name that is missing because its file is replaced is explained", async (t) => {
  const folder = t.testdir({
    raft: { "persister.go": "package raft\nfunc (ps *Persister) Wipe() {}\n// func typo() {}\n" },
    labrpc: { "extra.go": "package labrpc\nconst Timeout = 1\nfunc Unused() {}\n" },
  });
  const output = [
    "raft/raft.go:7:2: ps.Wipe undefined (type *tester.Persister has no field or method Wipe)",
    "raft/raft.go:8:2: undefined: labrpc.Timeout",
    "raft/raft.go:9:2: undefined: typo",
  ];
  const sentences = await explainMissingNames(folder, lab, output.join("\n"));
  t.same(
    sentences.map((sentence) => sentence.split(",")[0]),
    ["Wipe is declared in raft/persister.go", "Timeout is declared in labrpc/extra.go"],
  );
});
