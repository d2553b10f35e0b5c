import t from "tap";
import { processExit } from "../interfaces/exits.ts";
import { addSecret } from "../interfaces/secrets/secrets.ts";
import { createReadyCheck } from "./check-ready.ts";
import { commandError } from "./command-end.ts";
import { createNodeOutput } from "./node-output.ts";

const ready = { kind: "log", pattern: /^is ready$/, place: "", withinMs: 1 } as const;

t.test("a log probe matches whole lines of the current start only", async (t) => {
  const { watch, hasMatched } = createNodeOutput({ ready });
  const first = watch?.("n1");
  first?.write(Buffer.from("is \u001b[32mrea"));
  first?.write(Buffer.from("dy\u001b[0m"));
  t.notOk(hasMatched("n1"), "the line may continue");
  first?.write(Buffer.from("\r\n"));
  t.ok(hasMatched("n1"));
  t.notOk(hasMatched("n2"));
  first?.end();
  t.notOk(hasMatched("n1"), "the process has ended");
  watch?.("n1");
  first?.write(Buffer.from("is ready\n"));
  t.notOk(hasMatched("n1"), "late output of the earlier process");
});

t.test("live output has no escape codes and no secrets", async (t) => {
  addSecret("correct-horse");
  addSecret("first-line-of-key\nsecond-line-of-key");
  const lines: string[] = [];
  const sink = createNodeOutput({ onDetail: (line) => lines.push(line) }).watch?.("n1");
  const bytes = Buffer.from("é correct-\u001b[1mhorse\nfirst-line-of-key\nsecond-line-of-key");
  for (const byte of bytes) sink?.write(Buffer.of(byte));
  sink?.end();
  t.same(lines, ["n1 | é ***", "n1 | ***", "n1 | ***"]);
});

t.test("the quoted output of a node or a command has no escape codes", async (t) => {
  const said = "\u001b[31mError: disk missing\u001b[0m\r\n";
  const exit = processExit({ node: "n1", atNs: 0, ending: { code: 1, signal: null }, log: said });
  t.same(exit.lastLines, ["Error: disk missing"]);
  t.equal(exit.reason, "Error: disk missing (exit status 1)");
  const command = { place: "s.yaml:1:1", name: "promote", node: "n1" };
  t.match(commandError(command, { code: 1, isStopped: false, said }), {
    message: /: Error: disk missing$/,
  });
});

t.test("standard output and standard error do not mix their unfinished lines", async (t) => {
  const lines: string[] = [];
  const sink = createNodeOutput({}, (_, line) => lines.push(line)).watch?.("n1");
  sink?.write(Buffer.from("sending "), "stdout");
  sink?.write(Buffer.from("warning\r\nlast"), "stderr");
  sink?.write(Buffer.from("snapshot\n"), "stdout");
  sink?.end();
  t.same(lines, ["warning", "sending snapshot", "last"]);
  t.equal(createNodeOutput({}).watch, null, "nothing is followed without a reader");
});

t.test("a log probe whose pattern takes too long fails the run, once", async (t) => {
  const pattern = /(a+)+b/;
  // A real timeout would cost 5 s.
  pattern.test = () => {
    throw Object.assign(new Error(), { code: "ERR_SCRIPT_EXECUTION_TIMEOUT" });
  };
  const probe = { ...ready, pattern, place: "s.yaml:4:1" };
  const failures: Error[] = [];
  const output = createNodeOutput({ ready: probe }, undefined, (error) => failures.push(error));
  for (const node of ["n1", "n2"]) output.watch?.(node).write(Buffer.from("aaa\n"));
  const { signal } = new AbortController();
  const check = createReadyCheck(probe, { ...output, addresses: {}, onDetail: undefined, signal });
  const message = "s.yaml:4:1: ready.log: the log pattern /(a+)+b/ took more than";
  await t.rejects(check("n1"), { name: "InputError", message });
  t.equal(failures.length, 1);
});
