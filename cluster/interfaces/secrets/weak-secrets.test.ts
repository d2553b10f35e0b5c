// Runs in its own process, because it adds a secret to those that the process knows.
import type { Op } from "porcupine-ts";
import t from "tap";
import { noteSecrets } from "./history-secrets.ts";
import { maskOp, maskResult } from "./mask-data.ts";
import { addSecret, hashed } from "./secrets.ts";

t.test("a short password is masked even if it is the only secret", async (t) => {
  addSecret("s3cr3t");
  const [error, masked] = ["db://me:s3cr3t@db is down", "db://me:***@db is down"];

  t.equal(maskOp({ error } as Op).error, masked.replace("***", hashed("s3cr3t")));
  t.same(maskResult({ error }), { error: masked });
  t.ok(noteSecrets(t.testdir({ "history.jsonl": `{}\n${JSON.stringify({ error })}\n` })));
});
