import { PassThrough, type Writable } from "node:stream";
import t from "tap";
import { addSecret } from "../interfaces/secrets/secrets.ts";
import { shellOf } from "./docker/pod/pod-shell.ts";
import type { Container } from "./docker/pod/pod-software.ts";
import { runCheck } from "./run-check.ts";

function outcomeOf(code: number, stdout: string, stderr: string) {
  const exec = { start: async () => new PassThrough(), inspect: async () => ({ ExitCode: code }) };
  const demuxStream = (stream: PassThrough, out: Writable, errors: Writable): void => {
    out.write(`17\n${stdout}`);
    errors.write(stderr);
    stream.resume().end();
  };
  const container = { exec: async () => exec, modem: { demuxStream } } as unknown as Container;
  return runCheck(
    shellOf({ node: "n1", container }),
    "query | wc -l",
    new AbortController().signal,
  );
}

t.test("only a command that worked has an output", async (t) => {
  const warning = "mysql: [Warning] Using a password on the command line\n";

  t.same(await outcomeOf(0, "0\n", warning), { output: "0" });
  t.same(await outcomeOf(1, "", ""), { error: "exited with code 1", hasExited: true });
  t.match(await outcomeOf(0, "0\n", `${warning}ERROR 2002\n`), { error: /standard error.*2002/ });
  t.match(await outcomeOf(0, "", "ERROR: no table notices\n"), { error: /no table/ });
});

t.test("a step can use a secret that its command prints, but an error hides it", async (t) => {
  const key = "printed-key-4f81c2";
  addSecret(key);

  t.same(await outcomeOf(0, key, ""), { output: key });
  t.match(await outcomeOf(1, key, ""), { error: "exited with code 1: ***" });
});
