import type { Op } from "porcupine-ts";
import t from "tap";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { createGenerator } from "./generator.ts";
import { renewKeysAtCrashes } from "./keys-at-crash.ts";

/** The keys of two writes at the start of the fault, two after a long wait, and two after the crash. */
function keysAround(fault: string, during: string): string {
  const keys = { count: 1, choose: "uniform", rotateAfterOps: 300 } as const;
  const operations = [{ f: "write", weight: 1 }];
  const generator = createGenerator({ keys, operations }, "register", createRng(1));
  const { push } = renewKeysAtCrashes(generator);
  const value = { id: "f1", fault, detail: { during } };
  const note = (f: string, time: number) =>
    push({ index: 0, process: "nemesis", type: "info", f, value, time });
  const write = (time: number) => {
    const invocation = generator.next({ thread: 0, process: 0 });
    push({ ...invocation, index: 0, process: 0, type: "invoke", time } as Op);
    return invocation.key;
  };
  note("inject", 0);
  const before = [1, 2, 2e9, 3e9].map(write);
  note("injected", 4e9);
  return [...before, ...[5e9, 6e9].map(write)].join(" ");
}

t.equal(keysAround("kill-at-io", "load"), "k0 k0-1 k0-2 k0-2 k0-3 k0-3");
t.equal(keysAround("power-loss-at-io", "restart"), "k0 k0 k0 k0 k0-1 k0-1");
t.equal(keysAround("kill", "load"), "k0 k0 k0 k0 k0 k0");
