import t from "tap";
import { inTurn, type Turn } from "../../testing/in-turn.ts";
import { unlimited } from "../../testing/script.ts";
import { checker } from "./semaphore.ts";

const check = (...turns: Turn[]) => checker.check(inTurn(...turns), { permits: 2 }, unlimited);
const granted: Turn = { f: "acquire" };
const rejected: Turn = { f: "acquire", type: "fail", error: "held" };

t.test("names the holders", async (t) => {
  t.equal(
    check(granted, granted, granted).anomalies[0]?.reason,
    "client 2 got a permit although the semaphore has only 2, and client 0 (op 0) and client 1 (op 2) had not begun to release theirs",
  );
  t.match(check(granted, rejected).anomalies, [{ class: "lost-permit", operation: 2 }]);
});

t.test("passes only if the limit was tested", async (t) => {
  t.equal(check(granted, granted, rejected).verdict, "valid");
  t.equal(check(granted, granted).verdict, "vacuous");
  t.equal(check(granted, { f: "acquire", type: "info" }, rejected).verdict, "vacuous");
});

t.test("a holder whose release is rejected has lost its permit", async (t) => {
  const denied: Turn = { f: "release", type: "fail", error: "not-held" };
  const ops = inTurn(granted, denied).map((op) => ({ ...op, process: 0 }));

  t.match(checker.check(ops, { permits: 2 }, unlimited).anomalies, [{ class: "lost-permit" }]);
  t.equal(check(granted, granted, rejected, denied).verdict, "valid", "that client held none");
});
