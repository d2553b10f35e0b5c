import t from "tap";
import { loadRegistries } from "../../../cluster/simulation/registry/registry.ts";
import { type LoadOptions, loadWorkload } from "./load-workload.ts";

const registries = await loadRegistries();

/** `lines` start at line 5. Returns the error message, or "accepted". */
function load(lines: readonly string[], options: Partial<LoadOptions> = {}): string {
  const text = [
    "name: w",
    "system: raft-kv",
    "operations: [{ f: get }]",
    "check: [{ checker: linearizable, model: versioned-kv }]",
    ...lines,
  ].join("\n");
  try {
    loadWorkload({ file: "w.yaml", text, registries, ...options });
    return "accepted";
  } catch (error) {
    return (error as Error).message;
  }
}

const pause = (timing: string): string => `nemesis: { faults: [{ fault: pause, ${timing} }] }`;

t.test("a rate that no machine can generate is refused", async (t) => {
  t.match(load(["rate: 1000000000/s"]), /^w\.yaml:5:7: rate: expected at most 1666666\/s/);
  t.match(load(["rate: 1000000000/s", "duration: 1ms"]), /^w\.yaml:5:7: .* at most 100000000\/s/);
  t.equal(load(["rate: 1000000/s"]), "accepted", "a real cluster drops what it cannot take");
});

t.test("a run of a built-in store is limited in operations", async (t) => {
  const tooLong = /^w\.yaml:6:11: duration: expected at most 666m .*2,000,000 operations/;
  t.match(load(["rate: 50/s", "duration: 24h"]), tooLong);
  t.equal(load(["rate: 50/s", "duration: 666m"]), "accepted");
  t.equal(load(["rate: 20/s", "duration: 24h"]), "accepted");
  t.match(load(["duration: 24h"]), /^w\.yaml:5:11: .*at most 66m with 10 clients and no rate/);
  t.match(load(["rate: 50/s"], { overrides: { duration: "24h" } }), /^--duration: .*at most 666m/);

  const fast = ["rate: 20000/s", "duration: 5m"];
  t.equal(load(fast), "accepted");
  t.match(load(fast, { isSimulated: true }), /^w\.yaml:6:11: .*at most 100s/);
  t.match(load(["rate: 40000/s"], { isSimulated: true }), /^w\.yaml:5:7: .*2,000,000 operations/);

  const systemFiles = new Map([["/system.yaml", "raft-kv"]]);
  t.equal(load(["duration: 24h"], { registries: { ...registries, systemFiles } }), "accepted");
});

t.test("a fault repeats a limited number of times", async (t) => {
  const day = ["rate: 1/s", "duration: 24h"];
  const tooOften = /^w\.yaml:7:\d+: .*every: expected at least 864ms .*100,000 times/;
  t.match(load([...day, pause("every: 1ms, for: 1ms")]), tooOften);
  t.match(load([...day, pause("every: 1ms, for: 5s")]), tooOften);
  t.match(load([...day, "nemesis: { every: 1ms, script: [{ fault: pause }] }"]), tooOften);
  const overrides = { duration: "24h" };
  t.match(load(["rate: 1/s", "", pause("every: 1ms, for: 1ms")], { overrides }), tooOften);
  t.equal(load([...day, pause("every: 864ms, for: 1ms")]), "accepted");
  t.equal(load([pause("every: 1ms, for: 1ms")]), "accepted", "for one minute");
  t.equal(load(["duration: 1h", pause("every: 1ms, for: 5s")]), "accepted", "back to back");
});

t.test("other durations have limits too", async (t) => {
  t.match(load(["after: { settle: 25h }"]), /^w\.yaml:5:18: .*at most 24h/);
  t.match(
    load([pause("every: 99999999999999h, for: 1s")]),
    /^w\.yaml:5:\d+: .*at most 1000000000h/,
  );
  t.equal(load([pause("for: 9999h")]), "accepted", "until the end of the run");
});

t.test("the groups share the limit on clients, and phases have a limit", async (t) => {
  const groups = (a: string, b: string) =>
    load(["duration: 1s", `groups: [{ name: a, ${a} }, { name: b, ${b} }]`]);
  t.equal(groups("clients: 500", "clients: 500"), "accepted");
  t.match(
    groups("clients: 500", "clients: 501"),
    "w.yaml:6:1: groups: expected at most 1,000 clients in total, got 1,001",
  );
  t.match(groups("clientsMax: 10000", "clients: 1"), "10,000 clientsMax in total, got 10,010");
  const phases = Array.from({ length: 1001 }, (_, at) => `  - { name: p${at}, duration: 1s }`);
  t.match(load(["phases:", ...phases]), "w.yaml:5:1: phases: expected at most 1,000 phases");
});
