import t from "tap";
import { checkers } from "../../checkers.ts";
import { done, lost, script, unlimited } from "../../testing/script.ts";

const put = (process: number, value: unknown) => done(process, "put", value);
const get = (process: number, value: unknown, version: number) =>
  done(process, "get", undefined, { value, version });
const concurrent = [...lost(0, "put", "a"), ...lost(1, "put", "b")];
const document = { name: "a", version: 7 };

const names = ["staleness", "session-guarantees", "conditional-writes"];
const histories = {
  "unconditional puts, rising versions": {
    lines: [
      ...get(2, null, 0),
      ...put(0, "a"),
      ...get(2, "a", 4),
      ...put(0, "a"),
      ...get(2, "a", 9),
    ],
    verdicts: ["valid", "valid", "vacuous"],
  },
  "unconditional puts that only versions order": {
    lines: [...concurrent, ...get(2, "b", 2), ...get(2, "a", 1)],
    verdicts: ["invalid", "invalid", "vacuous"],
  },
  "an unconditional put that is lost": {
    lines: [...put(0, "a"), ...put(0, "b"), ...get(0, "a", 1)],
    verdicts: ["invalid", "invalid", "vacuous"],
  },
  "a value that no unconditional put wrote": {
    lines: [...put(0, "a"), ...get(0, "x", 1)],
    verdicts: ["invalid", "invalid", "invalid"],
  },
  "both kinds of put": {
    lines: [
      ...put(0, "a"),
      ...put(0, { value: "b", version: 1 }),
      ...put(0, "c"),
      ...get(0, "c", 3),
    ],
    verdicts: ["valid", "valid", "valid"],
  },
  "both kinds of put, a version replaced twice": {
    lines: [
      ...put(0, "a"),
      ...put(1, { value: "b", version: 1 }),
      ...put(2, { value: "c", version: 1 }),
      ...get(0, "c", 2),
    ],
    verdicts: ["invalid", "invalid", "invalid"],
  },
  "a document with a field `version`": {
    lines: [...put(0, document), ...done(0, "get", undefined, document)],
    verdicts: ["valid", "valid", "vacuous"],
  },
};

for (const [title, { lines, verdicts }] of Object.entries(histories)) {
  t.test(title, async (t) => {
    const ops = script(...lines);

    const results = names.map((name) => checkers[name]?.check(ops, { versionsMax: 0 }, unlimited));

    t.same(
      results.map((result) => result?.verdict),
      verdicts,
    );
  });
}

t.test("a list that is read from an unwritten register is a phantom", async (t) => {
  const ops = script(...done(0, "read", null, ["x"]));

  t.equal(
    checkers["session-guarantees"]?.check(ops, { initial: "a" }, unlimited).verdict,
    "invalid",
  );
});

t.test("appends that nobody read may continue an initial string", async (t) => {
  const ops = script(...done(0, "append", "b"));

  t.equal(checkers["staleness"]?.check(ops, { initial: "a" }, unlimited).verdict, "vacuous");
});
