import { join } from "node:path";
import t from "tap";
import { load, problemsOf } from "../testing/small-workload.ts";

const model = join(t.testdir({ "lock.mjs": "" }), "lock.mjs");
const start = "name: w\nsystem: kvsrv\noperations: [{ f: acquire }]\n";

t.test("a model file is a check, and the operations choose the clients' model", async (t) => {
  const expected = { model: "mutex", check: [{ checker: "linearizable", options: { model } }] };
  const check = `check: [{ checker: linearizable, model: ${model} }]\n`;
  for (const text of [`model: ${model}\n`, check, `model: ${model}\n${check}`]) {
    const workload = load(start + text);
    t.same({ model: workload.model, check: workload.check }, expected);
  }
});

t.test("a mistake in a model file's path is reported where it was written", async (t) => {
  t.match(problemsOf(`${start}model: ./gone.mjs\n`), [/^w.yaml:4:8: model: cannot find the file/]);
  t.match(problemsOf(`${start}model: ./lock.py\n`), [/^w.yaml:4:8: model: expected a JavaScript/]);
});
