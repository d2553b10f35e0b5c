import t from "tap";
import { type LockStep, lockStory, look, put } from "../../testing/lock-story.ts";
import { grantOf, lockChanges } from "./lock-changes.ts";
import { withRequest } from "./lock-words.ts";

/** For each version, the client whose put created it. */
function makersIn(...told: readonly LockStep[]): readonly (readonly [number, number])[] {
  const { lookup, copies } = lockStory(...told);
  return [...lockChanges("k", lookup, copies)].map(([version, { operation }]) => [
    version,
    operation.process,
  ]);
}

t.test("a put created a version if it was acknowledged or its unique value was read", async (t) => {
  const lost = put("p1-1", 4, "lost");
  const seen = [2, "acquire", "fail", look("p1-1", 5)] as const;
  t.same(makersIn([1, "acquire", "ok", put("p1-1", 4, "done")]), [[5, 1]]);
  t.same(makersIn([1, "acquire", "fail", lost], seen), [[5, 1]]);
  t.same(makersIn([1, "acquire", "fail", lost]), [], "nobody saw it");
  t.same(makersIn([1, "acquire", "fail", put("p1-1", 4, { is: 7 })], seen), []);
});

t.test("two releases that may have freed a lock at the same version prove nothing", async (t) => {
  const next = [3, "acquire", "ok", look("", 6), put("p3-1", 6, "done")] as const;
  const lost = put("", 5, "lost");
  t.same(makersIn([1, "release", "ok", lost], next), [
    [6, 1],
    [7, 3],
  ]);
  t.same(makersIn([1, "release", "ok", lost], [2, "release", "info", lost], next), [[7, 3]]);
});

t.test("a store that gives one version to two puts proves nothing", async (t) => {
  const one = [1, "acquire", "ok", put("p1-1", 4, "done")] as const;
  const other = [2, "acquire", "ok", put("p2-1", 4, "done")] as const;
  t.same(makersIn(one, other), []);
});

t.test("requests are described along with the lock's holder", async (t) => {
  const { operations, lookup, copies } = lockStory(
    [1, "acquire", "fail", look("", 4), put("p1-1", 4, "lost"), look("p1-1", 5), look("")],
    [2, "acquire", "fail", look("p1-1", 5), put("p2-1", 4, { is: 5 }), put("p2-1", 5, "lost")],
    [3, "read", "ok", look('{"value":"v7","token":5}', 2)],
  );
  const changes = lockChanges("k", lookup, copies);
  const words = [...copies.values()].map((sent, process) =>
    sent.map((copy) => withRequest(copy, process + 1, changes).answer),
  );
  t.same(words, [
    [
      "read lock free (version 4)",
      "put version 4: no response, but took effect",
      "read its own id (version 5)",
      "read: no answer (timeout)",
    ],
    [
      "read lock held by client 1 (version 5)",
      "put version 4: 409 ErrVersion",
      "put version 5: outcome unknown",
    ],
    ["read v7 (token 5) at version 2"],
  ]);
  t.equal(operations[0] && grantOf(operations[0], changes)?.version, 5);
});
