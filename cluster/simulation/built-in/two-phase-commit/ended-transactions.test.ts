import t from "tap";
import { EndedTransactions } from "./ended-transactions.ts";

t.test("ended IDs are remembered or known to be forgotten, also after a snapshot", async (t) => {
  // The IDs are out of order and span several terms.
  const ids = Array.from({ length: 450 }, (_, at) => Math.ceil((at + 1) / 70) * 1e9 + (at ^ 5));
  const ended = new EndedTransactions();
  let restored = new EndedTransactions();
  for (const id of ids) {
    ended.add(id);
    restored.add(id);
    restored = new EndedTransactions(restored.copy()());
  }
  for (const one of [ended, restored]) {
    t.same(
      ids.filter((id) => one.has(id)),
      ids.slice(300),
    );
    t.equal(one.forgottenUpTo, Math.max(...ids.slice(0, 300)));
  }
});
