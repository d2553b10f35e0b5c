import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { useWasiGo } from "../../../simulation/guests/wasi/testing/use-wasi-go.ts";
import { excerptOf } from "../../../simulation/labs/seeds/judge-test.ts";
import { callCli } from "../../testing/call-cli.ts";

const withGo = useWasiGo();
const course = join(import.meta.dirname, "../../../simulation/labs/seeds/testing/course");

async function sweep(out: string, ...args: string[]) {
  const { code, stdout } = await callCli("lab", course, "--json", "--out", out, ...args);
  return { code, ...JSON.parse(stdout) };
}

t.test("a failing seed repeats alone, with its output and files", withGo, async (t) => {
  const out = t.testdir();
  const env = ["--env", "TITLE=a=b"];
  const all = await sweep(join(out, "all"), "--seeds", "1..30", "--run", "Sleeps|Flaky", ...env);
  t.match(all, { code: 1, verdict: "invalid", tests: [{ verdicts: { valid: 30 } }] });
  t.ok(all.tests[1].verdicts.valid > 0);
  const { seed, output, repeat } = all.failures.at(-1);
  t.match(repeat, `--run '^TestFlaky$' --seeds ${seed}..${seed} --env`);
  const one = await sweep(join(out, "one"), "--seeds", `${seed}..${seed}`, "--run", "Fla", ...env);
  t.match(readFileSync(output, "utf8"), /drew \d+/);
  t.equal(readFileSync(one.failures[0].output, "utf8"), readFileSync(output, "utf8"));
  t.equal(readFileSync(join(output, "../tmp/picture.html"), "utf8"), "a=b");
});

t.test("only the lab's own faults are invalid", withGo, async (t) => {
  const args = ["--seeds", "1..1", "--skip", "Flaky", "--test-timeout", "10s"];
  const { failures } = await sweep(t.testdir(), ...args);
  t.match(failures, [
    { test: "TestChild", verdict: "unknown", sentence: /a child process/ },
    { test: "TestDeadlock", verdict: "invalid", sentence: /after 300.0 s/ },
    { test: "TestLoop", verdict: "unknown", sentence: /endless loop/ },
    { test: "TestSkipped", verdict: "vacuous" },
    { test: "TestSocket", verdict: "unknown", sentence: /a network socket/ },
  ]);
  const placesOf = (index: number) =>
    excerptOf(readFileSync(failures[index].output, "utf8")).slice(1);
  t.match(placesOf(1), [/^1 goroutine \[select.* at .*raft_test.go:21$/]);
  t.match(placesOf(2), [/^1 goroutine \[busy\] at .*raft_test.go:(29|30)$/]);
});
