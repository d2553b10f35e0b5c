import { existsSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { callCli } from "../../testing/call-cli.ts";
import { checkerOptions } from "./checker-options.ts";

t.test("an option has the name, the unit and the schema that it has in a workload", async (t) => {
  const parse = (checker: string, ...flags: string[]) => checkerOptions(flags)(checker);
  t.same(await parse("counter", "settled=5s"), { settledMs: 5000 });
  t.same(await parse("bank", "total=100"), { total: 100 });
  t.same(await parse("transactions", "allow=G0,G1c"), { allow: ["G0", "G1c"] });
  await t.rejects(parse("counter", "settled=5"), { message: /^--option settled: expected a dur/ });
  await t.rejects(parse("queue", "delivery=twice"), { message: /exactly-once, at-least-once/ });
  await t.rejects(parse("linearizable", "total=1"), { message: /Pass --checker bank\.$/ });
  t.throws(() => checkerOptions(["settled"]), { message: /NAME=VALUE/ });
});

t.test("a table is read with named columns, and explained with its lines", async (t) => {
  const folder = t.testdir({ table: "who;op;value;a;b\n1;read;7;3;4\n0;write;7;1;2\n" });
  const report = join(folder, "report.html");
  const flags = ["--columns", "client=who,call=a,return=b", "--explain", "--report", report];
  const { code, stdout, stderr } = await callCli(
    "check",
    join(folder, "table"),
    "--model",
    "register",
    ...flags,
  );

  t.equal(code, 0, stderr);
  t.match(stderr, /with the columns call=a, return=b, process=who/);
  t.match(stdout, /Witness order:\n +op 0 \(line 3\) .*write 7.*\n +op 2 \(line 2\) .*state 7\n/);
  t.ok(existsSync(report));
});

t.test("transactions without real time are checked at the levels that need none", async (t) => {
  const folder = t.testdir({
    stale: "w(1,5,0,0)\nr(1,5,2,2)\nr(1,0,1,1)\n",
    skew: "r(1,0,0,0)\nw(2,5,0,0)\nr(2,0,1,1)\nw(1,5,1,1)\n",
  });
  const [stale, skew] = [join(folder, "stale"), join(folder, "skew")];

  const read = await callCli("check", stale, skew, "--initial", "0", "--explain");
  t.match(read.stderr, /records no real time/);
  t.match(read.stdout, /for strong-session-serializable:\n +T4 \(line 3\), T0 \(line 1\), T2 /);
  t.match(read.stdout, /skew: .*G2-item/);
  const allowed = await callCli(
    "check",
    skew,
    "--allow",
    "G2-item",
    "--option",
    "consistency=serializable",
  );
  t.match(allowed, { code: 0, stdout: /serializable is not proven/ });
  const strict = await callCli("check", stale, "--consistency", "strong-serializable");
  t.match(strict, { code: 64, stderr: /strict-serializable cannot be checked/ });
});

t.test("a flag for transactions is rejected for single operations", async (t) => {
  const folder = t.testdir({ table: "op,value,call,return\nwrite,1,1,2\n" });
  const flags = ["--model", "register", "--allow", "G1c"];
  t.match(await callCli("check", join(folder, "table"), ...flags), {
    code: 64,
    stderr: /--allow is for histories of transactions, but --model register/,
  });
});
