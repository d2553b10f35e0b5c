import t from "tap";
import { Reporter } from "./reporter.mjs";

const tap = `TAP version 14
# Subtest: a.test.ts
    # Subtest: elects
        ok 1 - one leader
        not ok 2 - one vote
          ---
          at:
            fileName: a.test.ts
            lineNumber: 7
            columnNumber: 3
          diff: |
            -1
            +2
          errors:
            - location:
                line: 1
          ...
        1..2
    not ok 1 - elects # time=5ms
    1..1
not ok 1 - a.test.ts # time=1200ms
# Subtest: b.test.ts
    ok 1 - containers # SKIP no engine
    1..1
ok 2 - b.test.ts # time=10ms
not ok 3 - c.test.ts
  ---
  exitCode: 1
  ...
1..3
`;

async function report(files, output, exit) {
  const lines = [];
  const reporter = new Reporter((line) => lines.push(line));
  await reporter.read(files, [output], exit);
  return { isPassed: reporter.finish(), text: lines.join("\n") };
}

t.test("prints each failure when it happens and again at the end", async (t) => {
  const { isPassed, text } = await report(["a.test.ts", "b.test.ts", "c.test.ts"], tap, 1);
  t.notOk(isPassed);
  t.match(text, /^FAIL a\.test\.ts 1\.2 s$/m);
  t.match(
    text,
    /^not ok: a\.test\.ts > elects > one vote\n {2}at a\.test\.ts:7:3\n {2}-1\n {2}\+2$/m,
  );
  t.match(text, /^skipped: b\.test\.ts > containers \(no engine\)$/m);
  t.match(
    text,
    "Failures:\n  a.test.ts > elects > one vote\n    at a.test.ts:7:3\n    -1\n    +2\n  c.test.ts\n",
  );
  t.equal(text.split("\n").at(-1), "1 passed, 2 failed, 1 skipped");
});

t.test("fails if a process exits before its last file, or with an error after it", async (t) => {
  const passing = "TAP version 14\nok 1 - a.test.ts\n";
  t.match(await report(["a.test.ts"], passing, 0), { isPassed: true });
  t.match(await report(["a.test.ts"], passing, "SIGKILL"), { isPassed: false, text: "SIGKILL" });
  t.match(await report(["a.test.ts", "b.test.ts"], passing, 0), {
    isPassed: false,
    text: "b.test.ts > did not finish",
  });
});
