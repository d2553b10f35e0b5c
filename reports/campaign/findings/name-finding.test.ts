import t from "tap";
import { mayBe, nameFinding, type Symptom } from "./name-finding.ts";

const symptom = (checker: string, found: Symptom["class"], rule: string | null = null) => ({
  ...{ checker, class: found, rule },
});
const inside = symptom("raft-invariants", "broken-invariant", "election-safety");
const lost = symptom("linearizable", "lost-write");

t.test("a run is named after the evidence that is closest to the cause", async (t) => {
  const ranked = [
    inside,
    lost,
    symptom("answers", "wrong-error"),
    symptom("exits", "gave-up"),
    symptom("liveness", "stuck"),
    symptom("recovery", "stuck"),
  ];
  const names = [
    "raft-kv, broken invariant, election-safety",
    "raft-kv, contradiction between clients, lost or mixed-up writes",
    "raft-kv, answers",
    "raft-kv, exits",
    "raft-kv, liveness",
    "raft-kv, recovery",
  ];
  for (let from = 0; from < ranked.length; from++) {
    t.same(nameFinding("raft-kv", ranked.slice(from).reverse()), names.slice(from));
  }
  t.same(nameFinding("raft-kv", []), []);
});

t.test("one lost write has one name, whichever operations contradict each other", async (t) => {
  const shapes = ["lost-write", "split-brain", "phantom", "dirty-read"] as const;
  const names = shapes.map((shape) => nameFinding("raft-kv", [symptom("linearizable", shape)])[0]);
  t.same(new Set(names).size, 1);
  const stale = nameFinding("raft-kv", [symptom("linearizable", "stale-read")]);
  t.same(stale, nameFinding("raft-kv", [symptom("session-guarantees", "non-monotonic-read")]));
  t.not(stale[0], names[0]);
  const [unordered = ""] = nameFinding("raft-kv", [symptom("linearizable", "unordered")]);
  t.ok([names[0], stale[0]].every((name) => name !== undefined && mayBe(unordered, name)));
  t.notOk(mayBe(stale[0] ?? "", unordered));
});
