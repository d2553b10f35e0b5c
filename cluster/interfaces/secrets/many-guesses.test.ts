import { createHash } from "node:crypto";
import t from "tap";
import { learnGuesses, surplusGuesses } from "./guess-secrets.ts";
import { maskText } from "./mask-data.ts";

t.test("the last of very many tokens is still masked inside a sentence", async (t) => {
  const tokens = Array.from({ length: 2100 }, (_, at) =>
    createHash("sha256").update(`${at}`).digest("hex"),
  );
  for (const token of tokens) learnGuesses({ access_token: token });
  const last = String(tokens.at(-1));

  t.ok(surplusGuesses.has(last));
  t.equal(maskText(`GET /s/${last} returned 404.`), "GET /s/*** returned 404.");
});
