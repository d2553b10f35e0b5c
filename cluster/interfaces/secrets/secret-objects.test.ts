// Runs in its own process, because it adds secrets to those that the process knows.
import t from "tap";
import { withoutTokens } from "./mask-data.ts";
import { learnSecretObject } from "./secret-objects.ts";

t.test("the raw history has a label for each value of a Secret", async (t) => {
  learnSecretObject({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: "db" },
    stringData: { first: "Zq8/vT2 kLm", second: "Hh3-uu90-pp", mode: "CONFIRMED" },
  });
  const op = { index: 0, time: 0, process: 0, type: "info", f: "get" } as const;

  t.same(
    withoutTokens({
      ...op,
      value: { "Hh3-uu90-pp": ["Zq8/vT2 kLm", "CONFIRMED"] },
      error: "db://me:Zq8%2FvT2%20kLm@db is down",
    }),
    {
      ...op,
      value: { "<token 2>": ["<token 1>", "CONFIRMED"] },
      error: "db://me:<token 1>@db is down",
    },
  );
});
