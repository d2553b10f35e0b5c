import t from "tap";
import type { PairedOperation } from "../../operations/operation.ts";
import type { RecordedAttempt } from "../../operations/request-attempts.ts";
import type { Holding } from "../locks/lock-holding.ts";
import { coreLines } from "./core-lines.ts";

function copy(to: string, seconds: number, answer: string): RecordedAttempt {
  const status = Number.parseInt(answer, 10);
  const outcome = status === 200 ? "done" : status >= 400 && status < 500 ? "refused" : "unknown";
  return { to, sent: seconds * 1e9, back: seconds * 1e9 + 1e6, answer, outcome };
}

const still = { refusedAt: null, endedBy: null, isMistaken: false } as const;

function operation(f: string): PairedOperation {
  const who = { index: 0, process: 7, f, key: "k", node: "n1", call: 0, return: 1 };
  return { ...who, input: null, output: null, outcome: "ok", error: null };
}

t.test("every attempt is listed, and redirected attempts are counted", async (t) => {
  const copies = [
    { ...copy("n1", 1, "421 not-leader"), error: "not-leader" },
    copy("n5", 2, "503 outcome-unknown"),
    { ...copy("n2", 3, "421 not-leader"), error: "not-leader" },
    copy("n1", 4, "409 ErrVersion"),
  ];
  const lines = coreLines({ copies, decisive: copies[1], held: null });
  t.same(
    lines.map(({ text }) => text),
    [
      "2.000 s n5: 503 outcome-unknown",
      "4.000 s n1: 409 ErrVersion",
      "2 × 421 not-leader (n1, n2)",
    ],
  );
  t.same(
    lines.map(({ isDecisive }) => isDecisive),
    [true, false, false],
    "the one that the refusal does not fit",
  );
  t.equal(lines.flatMap(({ marks }) => marks).length, copies.length);
});

t.test(
  "an attempt shows the version that it created, or the current version if it was rejected",
  async (t) => {
    const copies = [
      { ...copy("n1", 1, "409 ErrVersion"), version: 45 },
      { ...copy("n1", 2, "200"), version: 46 },
    ];
    t.same(
      coreLines({ copies, decisive: undefined, held: null }).map(({ text }) => text),
      ["1.000 s n1: 409 ErrVersion (now 45)", "2.000 s n1: 200, version 46"],
    );
  },
);

t.test("the middle of a long list is collapsed, except for the decisive attempt", async (t) => {
  const times = Array.from({ length: 30 }, (_, place) => place);
  const copies = times.map((at) => copy("n1", at, at === 15 ? "503 lost" : "409 ErrVersion"));
  const lines = coreLines({ copies, decisive: copies[15], held: null });
  t.match(lines[4], { text: "15.000 s n1: 503 lost", isDecisive: true });
  t.equal(lines.at(-1)?.text, "21 × 409 ErrVersion (n1)");
  t.equal(lines.flatMap(({ marks }) => marks).length, copies.length);
});

t.test("a lock is held from its grant until its release, or indefinitely", async (t) => {
  const granted = { decisive: undefined, copies: [] };
  const texts = (held: Partial<Holding>): readonly string[] =>
    coreLines({ ...granted, held: { from: 2e9, to: null, ...still, ...held } }).map(
      ({ text }) => text,
    );
  t.same(texts({ to: 3e9 }), ["holds the lock from 2.000 s to 3.000 s"]);
  t.same(texts({}), ["holds the lock from 2.000 s onward"]);
  t.equal(texts({ refusedAt: 3e9 })[1], "its release at 3.000 s was rejected");
  t.equal(texts({ endedBy: operation("release") })[1], "until client 7 released it");
  t.equal(texts({ endedBy: operation("acquire") })[1], "until client 7 took it over");
  t.same(texts({ isMistaken: true }), ["assumes it holds the lock from 2.000 s onward"]);
});

t.test("lock reads without a response share a line", async (t) => {
  const look = { f: "get", value: null, version: null, versionAfter: null } as const;
  const lost = { ...copy("n1", 1, "read: no answer (timeout)"), request: look };
  const copies = [lost, copy("n1", 2, "read lock free (version 4)"), { ...lost, sent: 3e9 }];
  const lines = coreLines({ copies, decisive: undefined, held: null });
  t.same(
    lines.map(({ text }) => text),
    ["2.000 s n1: read lock free (version 4)", "2 × read: no answer (timeout) (n1)"],
  );
});
