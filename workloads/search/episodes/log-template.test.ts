import t from "tap";
import { patternOf, templateOf } from "./log-template.ts";

const lines: readonly [line: string, template: string][] = [
  ["12.500000 became leader in term 3", "became leader in term *"],
  [
    '{"level":"info","ts":"2026-01-02T03:04:05Z","msg":"8e9e05c5 became pre-candidate at term 2"}',
    "became pre-candidate at term *",
  ],
  [
    "1:S 02 Jan 2026 03:04:05.678 * MASTER <-> REPLICA sync started",
    "MASTER <-> REPLICA sync started",
  ],
  [
    "Fri Jan  2 03:04:05 LOG:  checkpoint (wal) [x] a+b? at 0/1A2B",
    "LOG: checkpoint (wal) [x] a+b? at *",
  ],
  ["INFO\tjoined  the ring", "INFO*joined the ring"],
];

t.test("a template has no numbers or dates, and its pattern matches the line", async (t) => {
  for (const [line, template] of lines) {
    t.equal(templateOf(line), template);
    const matched = lines.filter(([other]) => new RegExp(patternOf(template)).test(other));
    t.same(matched, [[line, template]]);
  }
});

t.test("a line without a word has no template", async (t) => {
  t.equal(templateOf("2026-01-02 03:04:05 | 200 | 1.2ms"), null);
});
