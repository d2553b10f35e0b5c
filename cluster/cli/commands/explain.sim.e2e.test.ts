import { execa } from "execa";
import t from "tap";
import { callCli, callCliIn } from "../testing/call-cli.ts";

async function explain(...words: string[]): Promise<string[]> {
  const { stdout, code } = await callCli("explain", ...words, "--json");
  if (code !== 0) return [];
  return JSON.parse(stdout).map(({ kind, code }: Record<string, string>) => `${kind} ${code}`);
}

t.test("a code is found by its spelling in JSON, and by its title in a report", async (t) => {
  t.same(await explain("g2-item"), ["transaction anomaly G2-item"]);
  t.same(await explain("Stale", "read"), ["anomaly stale-read", "anomaly lagging-read"]);
  t.same(await explain("partial-write"), ["result of explore partial-write"]);
  t.same(await explain("M28"), ["planted bug M28"]);
  t.same(await explain("3"), ["exit code 3"]);
  t.same(await explain("vacuous"), ["exit code 3"]);
});

t.test("the most specific pattern explains a name, and a claim also its subject", async (t) => {
  t.same(await explain("leader-loses-one-peer"), ["situation leader-loses-one-peer"]);
  t.same(await explain("leader-loses-etcd"), ["situation leader-loses-ROLE"]);
  t.same(await explain("fault/kill/role:db"), ["claim fault/KIND/role:NAME", "fault kill"]);
  t.same(await explain("situation/api-moves"), ["claim situation/NAME", "situation SERVICE-moves"]);
});

t.test("the terminal shows no Markdown links", async (t) => {
  const { stdout } = await callCli("explain", "outage");
  t.match(stdout, "outage (result of explore)\n  The same race or fault causes an outage twice");
});

t.test("an unknown code is bad input, with a suggestion", async (t) => {
  const { code, stderr } = await callCli("explain", "stale-raed");
  t.equal(code, 64);
  t.match(stderr, "Did you mean stale-read?");
});

t.test("every check that the source names is explained", async (t) => {
  const sources = ["cluster", ":!*.test.ts", ":!*/testing/*", ":!*/explain.ts"];
  const { stdout } = await execa({
    cwd: new URL("../../..", import.meta.url),
  })`git grep -hoE ${'checker: "[a-z-]+"'} -- ${sources}`;
  const names = new Set(stdout.match(/(?<=")[a-z-]+/g));
  t.ok(names.size > 20);
  for (const name of names) t.match((await explain(name)).join(), /check/, name);
});

t.test("every claim and check of a run is explained", async (t) => {
  const args = "run quickstart --driver sim --seed 1 --out run --json".split(" ");
  const { claims, checks } = JSON.parse((await callCliIn(t.testdir(), ...args)).stdout);
  t.ok(claims.length > 10);
  for (const { id } of claims) t.match((await explain(id))[0], /^claim /, id);
  for (const { checker } of checks) t.match((await explain(checker)).join(), /check/, checker);
});
