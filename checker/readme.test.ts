import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { format } from "node:util";
import t, { type Test } from "tap";

const readme = readFileSync(new URL("./README.md", import.meta.url), "utf8");
const examples = [...readme.matchAll(/^```ts\n(.+?)^```/gms)].map(([, code = ""]) => code);

/** Runs a program as a user of the package would, and returns what it prints. */
async function run(t: Test, code: string): Promise<string> {
  const calls = t.capture(console, "log");
  await import(pathToFileURL(join(t.testdir({ "example.ts": code }), "example.ts")).href);
  return calls()
    .map(({ args }) => `${format(...args)}\n`)
    .join("");
}

t.test("the first example of the README finds the stale read that it shows", async (t) => {
  const printed = await run(t, examples[0] ?? "");
  t.match(printed, /^invalid\n/);
  t.match(printed, /index: 0[\s\S]*index: 2/, "both operations of the core");
});

t.test("the README's custom model checks a history", async (t) => {
  const model = examples.find((code) => code.includes("defineModel")) ?? "";
  const use = `
import { checkLinearizable, operationsOf } from "porcupine-ts";
const line = (index, type, f, value) => ({ index, time: index, process: 0, type, f, value });
const ops = [line(0, "invoke", "offer", 3), line(1, "ok", "offer"), line(2, "invoke", "read"), line(3, "ok", "read", 2)];
const budget = { stepsMax: 1e6, configurationsMax: 1e6, shouldStop: () => false };
console.log(checkLinearizable(maximum, operationsOf(ops), budget).verdict);`;
  t.equal(await run(t, model + use), "invalid\n");
});

t.test("every exported value is documented", async (t) => {
  for (const entry of ["./index.ts", "./node/index.ts"]) {
    const isDocumented = (name: string) => new RegExp(`\`${name}[\`(]|\\b${name}[(<]`).test(readme);
    const names = Object.keys(await import(entry));

    t.same(
      names.filter((name) => !isDocumented(name)),
      [],
      entry,
    );
  }
});
