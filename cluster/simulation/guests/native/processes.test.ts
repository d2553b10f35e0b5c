import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { load } from "../load.ts";
import { prepare, prepareNative } from "../prepare.ts";
import { runGuest } from "../testing/run-guest.ts";

const folder = t.testdir();

function write(name: string, source: string, mode = 0o755): string {
  writeFileSync(join(folder, name), source, { mode });
  return join(folder, name);
}

t.test("a real process keeps its files across a kill, and leaves nothing behind", async (t) => {
  const script = `#!/bin/sh
    if [ ! -f pid ]; then echo $$ > pid; echo first; exec sleep 100; fi
    echo second; read line < /dev/stdin; echo "$line $1"; cat pid > /dev/stderr; printf %s "$PWD" >&2; exit 3`;
  const guests = load(await prepare(write("script", script), folder))();
  const { stdout, stderr, ending } = await runGuest(guests, {
    args: ["$two words"],
    onLine: (line, guest, restart) => (line === "first" ? restart() : guest.input("hellö")),
  });
  t.strictSame(stdout, ["first", "second", "hellö $two words"]);
  t.strictSame(ending, { kind: "exit", code: 3 });
  const [pid, cwd = ""] = stderr;
  t.throws(() => process.kill(Number(pid), 0), { code: "ESRCH" });
  t.match(cwd, "whitewater-program-");
  t.notOk(existsSync(cwd));
});

t.test("TypeScript falls back to real Node.js, at its own place", async (t) => {
  const source = `import { existsSync } from "node:fs"; const found: boolean = existsSync(new URL("main.ts", import.meta.url));
    console.log(String(await found)); process.kill(process.pid, "SIGKILL");`;
  const prepared = await prepareNative(
    write("main.ts", source, 0o644),
    join(folder, "cache"),
    "why",
  );
  t.has(prepared, { kind: "native", whyNative: "why" });
  const ending = { kind: "crash", reason: "signal SIGKILL", signal: "SIGKILL" };
  t.has(await runGuest(load(prepared)()), { stdout: ["true"], ending });
});

t.test("a program that cannot start is bad input", async (t) => {
  const cases = {
    "does not exist": join(folder, "absent"),
    "chmod +x": write("plain.py", "#!/bin/sh", 0o644),
    "names no interpreter": write("bare.py", "print(1)"),
    "needs no-such-deno,": write("deno.ts", "#!/usr/bin/env -S no-such-deno run\n"),
  };
  for (const [message, bin] of Object.entries(cases)) {
    t.match(await prepare(bin, folder).catch((error) => error), { name: "InputError", message });
  }
});

t.test("only a compiled Go program gets the advice to name its source", async (t) => {
  const header = Buffer.from("\x7fELF\0\xff Go buildinf:", "latin1");
  writeFileSync(join(folder, "go"), header, { mode: 0o755 });
  t.match((await prepare(join(folder, "go"), folder)).whyNative, "source folder");
  t.equal((await prepare("/bin/sh", folder)).whyNative, undefined);
});
