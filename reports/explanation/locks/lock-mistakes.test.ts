import t from "tap";
import { type LockStory, lockStory, look, put } from "../../testing/lock-story.ts";
import type { AnomalyAnalysis } from "../anomaly-analysis.ts";
import { withMistake } from "./lock-mistakes.ts";

/** Returns the finding for a broken lock when the checker names these two operations of the story. */
function found(
  { operations, lookup, copies }: LockStory,
  culprit: number,
  rival = -1,
): AnomalyAnalysis {
  const [one, other] = [operations[culprit] ?? null, operations[rival] ?? null];
  const plain = { class: "broken-lock", text: "plain", culprit: one, rival: other } as const;
  return withMistake(plain, lookup, copies);
}

const taken = [1, "acquire", "ok", look("", 4), put("p1-1", 4, "done")] as const;

t.test("a client that mistook a rejection for a grant is named with the real holder", async (t) => {
  const refused = [2, "acquire", "ok", put("p2-1", 4, "lost"), put("p2-1", 4, { is: 5 })] as const;
  const story = lockStory(taken, refused);
  const told = {
    text: "client 2 treated the response 409 ErrVersion from n1 at 1.15 s as a grant of the lock k, but client 1 had held it since 0.15 s",
    culprit: { process: 2 },
    rival: { process: 1 },
    mistake: { kind: "took-refusal" },
  };
  t.match(found(story, 1, 0), told);
  t.match(found(story, 0, 1), told, "whichever of them the checker names");
  const later = [1, "acquire", "ok", put("p1-1", 6, "done")] as const;
  const looked = lockStory([...refused, look("p2-1", 5)], later);
  t.equal(found(looked, 0, 1).text, "plain", "it looked whose it was");
  const seen = lockStory(refused, later, [3, "acquire", "fail", look("p2-1", 5)]);
  t.equal(found(seen, 0, 1).text, "plain", "it was its own, as another saw");
});

t.test("a client that released another client's lock is named with the next holder", async (t) => {
  const freed = [3, "release", "ok", look("p1-1", 5), put("", 5, "done")] as const;
  const next = [2, "acquire", "ok", put("p2-1", 6, "done")] as const;
  t.match(found(lockStory(taken, freed, next), 2, 0), {
    text: "client 3's release freed the lock k at 1.15 s, but client 1 had held it since 0.15 s; client 2 was then granted it at 2.90 s",
    culprit: { process: 3 },
    rival: { process: 1 },
    source: { process: 2 },
    mistake: { kind: "freed-others", copy: { request: { f: "get" } } },
  });
  const mistaken = [3, "acquire", "ok", put("p3-1", 4, { is: 5 })] as const;
  const [, , , , free] = freed;
  t.match(found(lockStory(taken, mistaken, [3, "release", "ok", free], next), 3, 0), {
    text: /^client 3 treated the response .*; its release freed the lock at 2\.05 s$/,
    mistake: { kind: "took-refusal" },
  });
  const own = [1, "release", "ok", put("", 5, "done")] as const;
  t.equal(found(lockStory(taken, own, next), 2, 0).text, "plain", "its own it may free");
});

t.test("an operation that took effect but was reported as failed is named", async (t) => {
  const denied = [1, "acquire", "fail", put("p1-1", 4, "lost"), look("p1-1", 5)] as const;
  const refused = [2, "acquire", "fail", look("p1-1", 5)] as const;
  t.match(found(lockStory(denied, refused), 1), {
    text: "client 1's acquire of the lock k was reported as failed at 0.90 s, but its put, sent at 0.00 s, had taken the lock; client 2 was denied it at 1.90 s",
    culprit: { process: 1 },
    mistake: { kind: "denied-own" },
  });
  t.match(found(lockStory(denied), 0), { text: /had taken the lock$/, rival: null }, "by itself");
  t.equal(found(lockStory(taken, refused), 1).text, "plain", "held by who acquired the lock");
  const free = [1, "release", "fail", put("", 5, "lost")] as const;
  const next = [2, "acquire", "ok", look("", 6), put("p2-1", 6, "done")] as const;
  t.match(found(lockStory(taken, free, next), 2, 0), {
    text: /^client 1's release .* had freed the lock; client 2 was then granted it at 2\.90 s$/,
  });
});

t.test("a write with an older token is blamed if its client had read a newer one", async (t) => {
  const guarded = look('{"value":"v7","token":5}', 2);
  const { operations, lookup, copies } = lockStory([1, "write", "ok", guarded]);
  const write = {
    ...operations[0],
    input: { value: "v8", token: 4 },
  } as AnomalyAnalysis["culprit"];
  const plain = { class: "broken-lock", text: "plain", culprit: write, rival: null } as const;
  t.equal(
    withMistake(plain, lookup, copies).text,
    "plain; client 1 had read the newer token 5 from n1 at 0.05 s and wrote anyway",
  );
  const newer = {
    ...operations[0],
    input: { value: "v8", token: 5 },
  } as AnomalyAnalysis["culprit"];
  t.equal(withMistake({ ...plain, culprit: newer }, lookup, copies).text, "plain");
});

t.test("a finding is unchanged without requests, or if it is not about a lock", async (t) => {
  const story = lockStory(taken);
  t.equal(found({ ...story, copies: new Map() }, 0).text, "plain");
  const read = { class: "stale-read", text: "plain", culprit: null, rival: null } as const;
  t.equal(withMistake(read, story.lookup, story.copies), read);
});
