import { join } from "node:path";
import t from "tap";
import { DataDirectory } from "../data-directory.ts";
import { prepare } from "../prepare.ts";
import { runGuest } from "../testing/run-guest.ts";
import { watchGuests } from "../watchdog.ts";
import { canResume } from "./can-resume.ts";
import { GoRuntime } from "./go-runtime.ts";
import { loadWasi } from "./load-wasi.ts";
import { useWasiGo } from "./testing/use-wasi-go.ts";
import type { Program } from "./wasi-process.ts";

t.test("a Go package", useWasiGo(), async (t) => {
  const prepared = await prepare(join(import.meta.dirname, "testing/probe"), t.testdir());
  t.same([prepared.kind, prepared.whyNative], ["wasi", undefined]);
  let program: Program;
  const start = loadWasi(prepared.file, (compiled) => {
    program = compiled;
    return true;
  });
  const startOnThreads = loadWasi(prepared.file, () => false);
  const run = (input: string[], options = {}) =>
    runGuest(watchGuests(start, { limitMs: 120_000 }), { input, ...options });

  t.test("reads input while it sleeps in virtual time", async (t) => {
    const long = "é".repeat(5000);
    t.same(await run(["sleep", long]), {
      stdout: [long],
      stderr: ["slept 30000 in 2023"],
      ending: null,
    });
  });

  t.test("depends only on its seed, whether it is resumed or on a thread", async (t) => {
    const input = ["count", "files", "sleep", "spin", "identity", "hello"];
    const resumed = await run(input);
    t.same(await runGuest(watchGuests(startOnThreads), { input }), resumed);
    const pidOf = async (seed: number) =>
      (await run(["identity"], { seed })).stderr[0]?.split(" ")[0];
    t.not(await pidOf(1), await pidOf(2));
  });

  t.test("passes the self-test only if resuming works", async (t) => {
    t.ok(canResume(program, [], 60_000));
    t.capture(GoRuntime.prototype, "returnFromPoll");
    t.notOk(canResume(program, []));
  });

  t.test("is preempted between critical sections", async (t) => {
    t.ok(Number((await run(["count"])).stderr[0]) < 1000);
  });

  t.test("yields while it spins, and takes time to compute", async (t) => {
    t.same((await run(["spin"])).stderr, ["released"]);
    t.same((await run(["work"])).stderr, ["5779998300000 in 10 ms"]);
  });

  t.test("sends no message before its own timestamp", async (t) => {
    const withLead: typeof start = (host) =>
      start({ ...host, stdout: (line) => host.stdout(`${Number(line) - host.clock.wallMs()}`) });
    const { stdout } = await runGuest(watchGuests(withLead, { limitMs: 120_000 }), {
      input: ["work", "work"],
    });
    t.same(
      stdout.map((leadMs) => Number(leadMs) <= 1),
      [true, true],
    );
  });

  t.test("reports a busy wait as lag, unlike computing or sending", async (t) => {
    const lags = async (probe: string, how = start) => {
      const guests = watchGuests(how, { limitMs: 120_000 });
      await runGuest(guests, { input: [probe] });
      return guests.hasLagged?.();
    };
    for (const probe of ["deadline", "countdown", "give-up", "resend"])
      t.ok(await lags(probe), probe);
    for (const probe of ["tally", "burst", "sleep"]) t.notOk(await lags(probe), probe);
    t.ok(await lags("deadline", startOnThreads));
  });

  t.test("finds its files after a restart", async (t) => {
    const data = new DataDirectory();
    t.same((await run(["files"], { data })).stderr, ["true x 0-2+4 2 state"]);
    t.same((await run(["files"], { data })).stderr, ["false xx 0-2+4 2 state"]);
  });

  t.test("opens files and lists folders as on Linux", async (t) => {
    t.same((await run(["modes"])).stderr, ["true true true"]);
    t.same((await run(["drain"])).stderr, ["0"]);
  });

  t.test("ends at an unsupported call, even if it ignores errors", async (t) => {
    const calls = {
      socket: "a network socket",
      child: "a child process",
      stub: "a function that Go lacks on WASI (Executable not implemented for wasip1)",
      outside: "the file /home/config",
      home: "the file /home/user/logs/node",
      link: "WASI's path_symlink",
      zone: "the file /usr/share/zoneinfo/Asia/Tokyo",
      memory: "over 4 GB of memory",
      trap: "code that traps (memory access out of bounds)",
      loop: "a loop that never sleeps or blocks",
      poll: "a loop that never sleeps or blocks",
    };
    for (const [probe, call] of Object.entries(calls)) {
      t.has((await run([probe])).ending, { kind: "unsupported", call });
    }
  });

  t.test("ends at a panic", async (t) => {
    t.match(await run(["panic"]), { stderr: ["panic: on purpose"], ending: { code: 2 } });
  });
});
