import { readFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { mutants } from "./mutants.ts";
import { faulty, root } from "./workshop.ts";

// All mutants are run by `npm run mutate:checker`, which takes minutes.

t.test("every mutant still has its line, exactly once", async (t) => {
  const names = new Set(mutants.map(({ name }) => name));
  t.equal(names.size, mutants.length);
  t.ok(mutants.length >= 25);
  for (const mutant of mutants) {
    const source = readFileSync(join(root, "checker", mutant.file), "utf8");
    t.not(faulty(source, mutant), source, mutant.name);
  }
});

t.test("a fault whose line is gone fails", async (t) => {
  const mutant = { name: "m", file: "f", find: "a", replace: "b" };
  t.throws(() => faulty("", mutant), { message: /0 times in f/ });
  t.throws(() => faulty("aa", mutant), { message: /2 times in f/ });
});
