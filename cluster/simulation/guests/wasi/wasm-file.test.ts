import { join } from "node:path";
import t from "tap";
import { load } from "../load.ts";
import { prepare } from "../prepare.ts";
import { runGuest } from "../testing/run-guest.ts";

const sized = (bytes: number[]): number[] => [bytes.length, ...bytes];
const name = (text: string): number[] => sized([...Buffer.from(text)]);
const section = (id: number, ...items: number[][]) => [
  id,
  ...sized([items.length, ...items.flat()]),
];
const push = (...values: number[]): number[] => values.flatMap((value) => [0x41, value]);
const store = (at: number, value: number): number[] => [...push(at, value), 0x36, 2, 0];
const call = (index: number, ...args: number[]): number[] => [...push(...args), 0x10, index, 0x1a];

/** A module that copies two blocking reads to standard output, and then traps. */
function echoModule(from: string): Buffer {
  const echo = [...store(0, 16), ...store(4, 40), ...call(0, 0, 0, 1, 4), ...call(1, 1, 0, 1, 8)];
  return Buffer.from([
    ...Buffer.from("\0asm\x01\0\0\0"),
    ...section(1, [0x60, 4, 0x7f, 0x7f, 0x7f, 0x7f, 1, 0x7f], [0x60, 0, 0]),
    ...section(2, ...["fd_read", "fd_write"].map((call) => [...name(from), ...name(call), 0, 0])),
    ...section(3, [1]),
    ...section(5, [0, 1]),
    ...section(7, [...name("_start"), 0, 2], [...name("memory"), 2, 0]),
    ...section(10, sized([0, ...echo, ...echo, 0x00, 0x0b])),
  ]);
}

const folder = t.testdir({
  "echo.wasm": echoModule("wasi_snapshot_preview1"),
  "browser.wasm": echoModule("gojs"),
  "names.wasm": Buffer.from([...echoModule("wasi_snapshot_preview1"), 0, 6, ...name("name"), 1]),
  "text.wasm": "hello",
  "main.go": "package main",
});

t.test("a module in another language blocks on its own thread", async (t) => {
  const guests = load(await prepare(join(folder, "echo.wasm"), folder))();
  t.same(await runGuest(guests, { input: ["one", "two", "three"] }), {
    stdout: ["one", "two"],
    stderr: [],
    ending: { kind: "crash", reason: "WebAssembly trap: unreachable" },
  });
});

t.test("says why a program cannot run", async (t) => {
  await t.rejects(prepare(join(folder, "browser.wasm"), folder), /imports gojs.fd_read.*wasip1/);
  await t.rejects(prepare(join(folder, "text.wasm"), folder), /not a program for WASI/);
  await t.rejects(prepare(join(folder, "names.wasm"), folder), /names.wasm.*is truncated/);
  process.env["PATH"] = folder;
  await t.rejects(prepare(folder, folder), { code: "E_GO", message: /Go was not found/ });
});
