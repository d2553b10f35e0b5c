import t from "tap";
import { countErrors, LogTemplates } from "./log-templates.ts";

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
  ["connecting to postgres://app:correcthorse@db", "connecting to postgres://app:*@db"],
];

t.test(
  "a template has words, but no numbers, dates or passwords, and is listed once",
  async (t) => {
    const templates = new LogTemplates();
    for (const [line] of lines) templates.add(line);
    templates.add("13.000000 became leader in term 4");
    templates.add("2026-01-02 03:04:05 | 200 | 1.2ms");

    t.same(
      templates.list(),
      lines.map(([, template]) => template),
    );
  },
);

t.test("errors that differ only in numbers count together, and show no password", async (t) => {
  const errors = [
    "503 no leader in term 4",
    "503 no leader in term 5",
    "login failed: password=swordfish",
  ];
  const counts = countErrors(errors);

  t.equal(counts["no leader in term *"], 2);
  t.equal(Object.keys(counts).length, 2);
  t.notMatch(JSON.stringify(counts), "swordfish");
});
