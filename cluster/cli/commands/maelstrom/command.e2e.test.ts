import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import t, { type Test } from "tap";
import { workloads } from "../../../simulation/maelstrom/workloads.ts";
import { callCliIn } from "../../testing/call-cli.ts";

const bin = fileURLToPath(
  new URL("../../../simulation/maelstrom/testing/node.mjs", import.meta.url),
);
const folder = t.testdir();

function test(workload: string, words: string) {
  const flags = `-w ${workload} --node-count 2 --time-limit 3 --rate 20 ${words} ${workload}`;
  return callCliIn(folder, "maelstrom", "test", "--bin", bin, ...flags.split(" "));
}

/** A sweep writes no report, and verifies that a failure repeats. */
async function expect(t: Test, workload: string, words: string, failure: RegExp | null) {
  const { code, stdout, stderr } = await test(workload, `${words} --seeds 1..1 --json`);
  t.equal(code, failure ? 1 : 0, `${workload} ${words}`, { stdout, stderr });
  if (failure) t.match(JSON.parse(stdout).failures[0]?.sentence, failure);
}

t.test("each workload accepts a shared store, and rejects nodes that share nothing", async (t) => {
  for (const workload of Object.keys(workloads)) {
    await expect(t, workload, "lin-kv --strict", null);
    await expect(t, workload, "memory", /./);
  }
});

t.test("a node with too many files is neither blamed nor moved to the real disk", async (t) => {
  const large = join(folder, "large.cjs");
  const source = 'const fs = require("fs"); fs.ftruncateSync(fs.openSync("a", "w"), 2 ** 29);';
  writeFileSync(large, source, { mode: 0o755 });
  const flags = ["-w", "echo", "--node-count", "2", "--bin", large];
  const { code, stdout } = await callCliIn(folder, "maelstrom", "test", ...flags);

  t.equal(code, 2);
  t.match(stdout, "stored more than 256 MiB of files");
});

t.test("names each mistake of a program", async (t) => {
  await expect(t, "echo", "lin-kv prints", /n0 printed the line `hello`, which is not JSON/);
  await expect(t, "echo", "lin-kv exits", /n0 .*exit status 3/);
  await expect(t, "unique-ids", "lin-kv extra-field", /does not allow the field "extra"/);
  await expect(t, "echo", "lin-kv null-id", /an integer in msg_id/);
  await expect(t, "broadcast", "lin-kv copies-setup", /does not allow the field "topology"/);
  await expect(t, "unique-ids", "lin-kv no-reply-id", /in_reply_to is not the msg_id/);
  await expect(t, "unique-ids", "lin-kv refuses --availability 0.9", /but 90% must/);
  await expect(t, "unique-ids", "memory", /returned the ID \d{19}, which/);
  await expect(t, "kafka", "lin-kv no-reply-id --node-count 1", /no assign succeeded/);
  await expect(t, "kafka", "lin-kv hides-last", /no poll received/);
  await expect(t, "kafka", "lin-kv no-commit_offsets", /not-supported in commit_offsets/);
  await expect(t, "kafka", "lin-kv no-list_committed_offsets --strict", /no list_committed/);
  const weak = "--consistency-models read-committed --strict";
  await expect(t, "txn-rw-register", `lin-kv reads-null ${weak}`, /found it empty/);
  await expect(t, "lin-kv", "seq-kv", /stale read|read saw/i);
});

t.test("a starting node gets messages from other nodes only when it needs them", async (t) => {
  const program = fileURLToPath(
    new URL("../../../simulation/maelstrom/testing/slow-start.mjs", import.meta.url),
  );
  for (const step of ["sleeps", "asks", "listens"]) {
    const flags = `-w echo --node-count 2 --time-limit 1 --seeds 1..1 ${step}`.split(" ");
    t.match(await callCliIn(folder, "maelstrom", "test", "--bin", program, ...flags), { code: 0 });
  }
});

t.test("warns that a single node cannot be partitioned", async (t) => {
  const run = await test("echo", "lin-kv --node-count 1 --nemesis partition --seeds 1..1");
  t.match(run, { code: 0, stderr: "partition has no effect" });
});

t.test("accepts -n, and warns of a typographic dash", async (t) => {
  const flags = "-n n0 -n n1 --out named \u2013-nemesis partition".split(" ");
  const run = await callCliIn(folder, "maelstrom", "init", "--bin", bin, ...flags);
  t.match(run, { code: 0, stderr: "type --nemesis" });
  t.match(readFileSync(join(folder, "named/system.yaml"), "utf8"), "nodes: 2\nfirstNode: 0");
});

t.test("a program may refuse requests during a partition that spans the load", async (t) => {
  const flags = "lin-kv no-cas --nemesis partition --nemesis-interval 3600";
  t.match(await test("lin-kv", `${flags} --seeds 1..1`), { code: 2, stdout: "no cas succeeded" });
  await expect(t, "lin-kv", `${flags} --availability total`, /no cas succeeded/);
});

t.test("0 for a missing register is only a note", async (t) => {
  const run = await test("txn-rw-register", "memory reads-zero --node-count 1 --seed 2");
  t.match(run.stdout, "Return null for a missing key");
  t.equal(run.code, 0);
});

t.test("hundreds of different malformed responses can be checked", async (t) => {
  const { stdout } = await test(
    "unique-ids",
    "memory extra-field --node-count 1 --rate 150 --seed 1 --strict",
  );
  t.match(stdout, 'does not allow the field "extra"');
  t.match(stdout, /\d{3} responses had the wrong shape/);
  t.notMatch(stdout, "too many distinct");
});

t.test("files survive a kill, and memory does not", async (t) => {
  const kills = "--node-count 1 --nemesis kill --nemesis-interval 0.5";
  await expect(t, "g-set", `file ${kills}`, null);
  await expect(t, "g-set", `memory ${kills}`, /lacks/);
  await expect(t, "g-set", `file hangs-at-restart ${kills}`, /init within 50 s of its restart/);
  const { code, stderr } = await test("g-set", `file exits-at-restart ${kills} --seed 1`);
  t.equal(code, 1);
  t.notMatch(stderr, "environment failure");
});

t.test("final polls that run out of time prove no loss", async (t) => {
  const flags = "--node-count 1 --key-count 1 --max-writes-per-key 1000 --rate 100 --seeds 1..1";
  t.match(await test("kafka", `memory polls-one ${flags}`), { code: 2, stdout: "still advancing" });
});

t.test("a stricter finding is a note, unless --strict is set", async (t) => {
  const { verdict, checks } = JSON.parse(
    (await test("broadcast", "lin-kv twice --seed 1 --json --out stored")).stdout,
  );
  t.equal(verdict, "valid");
  t.match(checks, [
    { checker: "broadcast", stats: { lost: 0, stableLatenciesMs: { 1: 0 } } },
    { checker: "availability", stats: { okFraction: 1 } },
    { checker: "note" },
    // A read and a cas, each with its response.
    { checker: "messages", summary: /between servers: 4\./ },
  ]);
  const { claims } = JSON.parse(readFileSync(join(folder, "stored", "result.json"), "utf8"));
  const notes = claims.filter(({ check }: { check?: string }) => check === "note");
  t.match(notes, { length: 1, 0: { need: "optional", status: "untested", reason: "--strict" } });
  await expect(t, "broadcast", "lin-kv twice --strict", /./);
});

t.test("a run's folder runs only the system file that the trust prompt shows", async (t) => {
  const contents = { systemFile: "absent.yaml", variables: {}, hidden: {}, lacks: {} };
  writeFileSync(join(folder, "stored", "system.json"), JSON.stringify(contents));
  t.match(await callCliIn(folder, "run", "stored"), { stdout: /^$/, stderr: "absent.yaml" });
});

t.test("a bad value names its flag", async (t) => {
  for (const flag of ["--rate", "--nemesis", "--concurrency", "--topology", "--bin", "--seeds"])
    t.match(await test("echo", `${flag} wrong`), { code: 64, stderr: flag });
});
