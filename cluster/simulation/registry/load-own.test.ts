import { pathToFileURL } from "node:url";
import t from "tap";
import { loadOwn } from "./load-own.ts";

type Module = { readonly thing: string };

t.test("a user's file next to the built-in ones is found, and nothing else", async (t) => {
  const folder = pathToFileURL(
    `${t.testdir({
      "listed.ts": `export const thing = "listed";`,
      "mine.ts": `export const thing = "mine";`,
      "mine.test.ts": `throw new Error("a test is no thing");`,
      shared: { "helper.ts": `throw new Error("nor is a folder");` },
    })}/`,
  );

  const found = await loadOwn<Module>(folder, (name) => name, [{ name: "listed" }]);

  t.same(
    found.map(({ thing }) => thing),
    ["mine"],
  );
});

t.test("a user's folder is recognized by its required file", async (t) => {
  const folder = pathToFileURL(
    `${t.testdir({
      mine: { "system.ts": `export const thing = "mine";` },
      testing: { "clock.ts": `throw new Error("no system");` },
      "readme.md": "",
    })}/`,
  );

  const found = await loadOwn<Module>(folder, (name) => `${name}/system`, []);

  t.same(
    found.map(({ thing }) => thing),
    ["mine"],
  );
});
