import { join } from "node:path";
import { checkers, models, type Op } from "porcupine-ts";
import t from "tap";
import { defaultWorkload } from "./default-workload.ts";
import { readSystem } from "./read-system.ts";

const text = `system: s
image: s
port: 1
model: register
consistency: eventual
client: ./client
operations: [read, write]`;

t.test("the default checks of an eventual store reject a value that nobody wrote", async (t) => {
  const file = join(t.testdir({ "s.yaml": text }), "s.yaml");
  const { check } = defaultWorkload(readSystem(file, new Map(Object.entries(models))));
  const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
  const rejects = (value: string): boolean => {
    const ops = [
      { type: "invoke", f: "write", value: "written" },
      { type: "ok", f: "write", value: "written" },
      { type: "invoke", f: "read" },
      { type: "ok", f: "read", value },
    ].map((op, index) => ({ ...op, index, time: index * 60e9, process: 0, key: "k" }) as Op);
    return (check as { checker: string }[]).some(
      ({ checker, ...options }) =>
        checkers[checker]?.check(ops, options, budget).verdict === "invalid",
    );
  };

  t.notOk(rejects("written"));
  t.ok(rejects("damaged"));
});
