import t from "tap";
import type { Client } from "../../interfaces/system.ts";
import { withKeyPrefix } from "./key-prefix.ts";

t.test("the keys of a transaction never collide with those of an existing cluster", async (t) => {
  const asked: unknown[] = [];
  const store: Client = {
    invoke({ value }, done) {
      asked.push(value);
      done({ type: "ok", value });
    },
    close: () => undefined,
  };
  const value = [["w", "k0", "v1"]];
  const answer = await new Promise((done) =>
    withKeyPrefix(store, "ours-").invoke({ f: "txn", value }, done),
  );
  t.same(asked, [[["w", "ours-k0", "v1"]]]);
  t.same(answer, { type: "ok", value });
});
