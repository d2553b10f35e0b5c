// Kinds of histories that are easy to misread or misjudge. Each passes through the reader, the flags and the checker.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import { callCli } from "../../testing/call-cli.ts";
import { sketchHistory, toEdn } from "../../testing/sketch-history.ts";

type File = readonly [extension: string, text: string];
type Line = Record<string, unknown>;

const codes = { valid: 0, invalid: 1, unknown: 2, vacuous: 3, refused: 64 };
const folder = t.testdir();

const edn = (sketch: string, edit = (line: Line): Line | [] => line): File => [
  "edn",
  sketchHistory(sketch).flatMap(edit).map(toEdn).join("\n"),
];
const log = (sketch: string): File => [
  "txt",
  sketchHistory(sketch)
    .map(({ process, type, f, value }) => [process, type, f, value].map(toEdn).join("\t"))
    .join("\n"),
];
const plume = (events: string): File => ["txt", events.replaceAll(" ", "\n")];
const replace = ([extension, text]: File, from: string, to: string): File => [
  extension,
  text.replace(from, to),
];

/** With a model, the file has Whitewater's own format. */
function jsonl(sketch: string, model?: string): File {
  const lines = sketchHistory(sketch);
  const header = { whitewater: 1, run: "r", seed: 1, subject: "s", model };
  const all = model ? [header, ...lines.map((line, index) => ({ index, ...line }))] : lines;
  return ["jsonl", all.map((line) => JSON.stringify(line)).join("\n")];
}

function write([extension, text]: File): string {
  const path = join(folder, `history.${extension}`);
  writeFileSync(path, `${text}\n`);
  return path;
}

/** A string is the sketch of an EDN file. */
function expect(verdict: keyof typeof codes, flags: string, cases: Record<string, string | File>) {
  for (const [name, file] of Object.entries(cases)) {
    t.test(`${verdict}: ${name}`, async (t) => {
      const path = write(typeof file === "string" ? edn(file) : file);
      const { code, ...printed } = await callCli(
        "check",
        path,
        ...flags.split(" ").filter(Boolean),
      );
      t.equal(code, codes[verdict], flags, printed);
    });
  }
}

expect("valid", "--model cas-register", {
  "a failed cas says nothing about the value": "0 write 8; 0 cas [8,9] !; 1 read = 8",
  "Jepsen's read of nil says nothing": "0 write 8; 0 read = 8; 1 read = null",
  "the order of lines counts, not a wall clock": edn("0 write 8; 1 read = 8", (line) => ({
    ...line,
    time: Number(line["time"]) + (line["f"] === "write" ? 9e9 : 0),
  })),
});
expect("valid", "--model cas-register --initial 6", {
  "a register has an initial value": "0 cas [6,2]; 1 read = 2",
});
expect("valid", "--model register", {
  "a pair in a log is a key and a value": log(
    "0 write [5,1]; 0 write [6,2]; 1 read [5,null] = [5,1]",
  ),
  "an error in a log has no quotes": replace(
    log("0 write 8; 0 read = 8; 1 write 9 !"),
    ":fail\t:write\t9",
    "$&\tNo route to host",
  ),
  "an error is a Java object": replace(
    edn("0 write 8 ? boom; 1 read = 8"),
    ":boom",
    '#object[java.io.EOFException 0x7f "closed"]',
  ),
  "JSON lines have no header or index": jsonl("0 write@door 8; 1 read@door = 8"),
  "one client has a name": jsonl("0 write 1; loader write 8; 0 read = 8"),
});
expect("vacuous", "--model register", { "no read succeeded": "0 write 8; 1 read ! refused" });

t.test("an explanation names the write that matters", async (t) => {
  const explain = async (file: File) =>
    (await callCli("check", write(file), "--model=register", "--explain")).stdout;
  const rounds = "0 write 7; 0 read = 7; 0 write 8; 0 read = 8; 0 write 9; 0 read = 9; ".repeat(60);

  t.match(await explain(edn("0 write 8 ! timeout; 1 read = 8")), "recorded as failed");
  t.match(
    await explain(log(`${rounds}0 write 8; 0 read = 7; ${rounds}0 write 7`)),
    "the value was 8",
  );
});

t.test("an exported completion repeats the value of its call, as Knossos expects", async (t) => {
  const file = replace(jsonl("0 write 8 = null", "cas-register"), '"value":null,', "");
  t.match(
    (await callCli("export", write(file), "--out", "-")).stdout,
    /^(?=.*:type :ok).*:value 8/m,
  );
});

expect("invalid", "--checker staleness --option versionsMax=0 --option settled=2s", {
  "a settled value was never written": "0 write 8; wait; 1 read = 3",
  "a settled value was rejected": "0 write 8; 1 write 9 !; wait; 1 read = 9",
  "reads never converge":
    "0 write 8 ...; 1 write 9; 0 write 8; wait; 0 read = 9; 1 read = 8; wait; 0 read = 9",
  "repeated values overwrote the settled one": "0 write 3; 0 write 8; 0 write 8; wait; 1 read = 3",
  "a settled list is empty": "0 append 8; 1 append 9; wait; 0 read = []",
  "a settled string lacks its appends": jsonl(
    '0 put@a x; 0 append@b y; wait; 0 get@b = ""; 0 get@a = x',
    "kv",
  ),
  "a version has two values": jsonl(
    `0 put@a {value:x,version:0} ?; 1 put@a {value:y,version:0} = null; wait;
    1 get@a = {value:x,version:1}; 1 get@a = {value:y,version:1}`,
    "versioned-kv",
  ),
});
expect("invalid", "--checker session-guarantees", {
  "the only writer reads a foreign value": "0 write 8; 0 read = 3",
  "a client's reads return to a value":
    "0 write 8 ...; 1 write 9; 0 write 8; 2 read = 9; 2 read = 8; 2 read = 9",
  "a short read skips a client's first write":
    "0 add 7; 0 add 8; 0 add 9; 1 read = [8]; 2 read = [7,8,9]",
});
expect("vacuous", "--checker session-guarantees", {
  "no session read anything": "0 write 8; 0 read ! refused",
});

const transfer = "0 read = {a:9,b:1}; 0 transfer {from:a,to:b,amount:2}";
expect("vacuous", "--checker bank", { "every read precedes the transfers": transfer });
expect("invalid", "--checker bank", {
  "a balance is null": `${transfer}; 1 read = {a:7,b:null}`,
  "money moves to an unknown account": `${transfer}; 1 read = {a:7,z:3}`,
});

expect("invalid", "--checker set --option settled=2s", {
  "replicas disagree about an unknown add":
    "0 add 8 ?; 1 add 9; wait; 1 read = [8,9]; wait; 2 read = [9]",
});
expect("invalid", "--checker set", {
  "one of several equal appends is lost": "0 append 8; 1 append 8; 2 append 8; 0 read = [8,8]",
});
expect("invalid", "--checker set-full", {
  "the later of two overlapping reads lacks an element":
    "0 add 8; wait; 0 read ...; 1 read ...; 0 read = [8]; 1 read = []",
  "a set becomes nil": "0 add 8; 0 add 9; 0 read = [8,9]; wait; 1 read = null",
});
expect("refused", "--checker set-full", {
  "a set has an unknown function": "0 publish 8; 0 read = [8]",
});

const huge = Number.MAX_SAFE_INTEGER;
expect("invalid", "--checker counter", {
  "no choice of unknown adds gives the sum": "0 add 10 ?; 1 add 20 ?; 2 add 1; 2 read = 16",
  "a slow read hides a decrease":
    "0 add 5 ?; 1 add 2; 1 read ...; 2 read = 7; 1 read = 2; 3 read = 2",
});
expect("valid", "--checker counter", {
  "only a partial sum exceeds 2^53": jsonl(`0 add ${huge}; 0 add 4; 0 add -${huge}; 0 read = 4`),
});
expect("refused", "--checker counter", {
  "an add has no amount": [
    "csv",
    "client,op,value,start_ms,end_ms\na,add,,1,2\na,add,8,3,4\nb,read,8,5,6",
  ],
});
expect("valid", "--checker counter --option settled=2s", {
  "a counter converges": "0 add 8; 1 read = 0; wait; 1 read = 8",
});
expect("unknown", "--checker counter --option settled=2s", {
  "a stale read has no time": log("0 add 8; 1 read = 0"),
});

const oneLeft = "0 enqueue 8; 0 enqueue 9; 0 dequeue = 8; wait";
expect("invalid", "--checker queue --option delivery=at-least-once --option order=any", {
  "a message that was sent twice is lost": "0 enqueue 8 ?; 1 enqueue 8; 1 enqueue 9; 1 drain = [9]",
  "concurrent consumers miss a message": `${oneLeft}; 0 dequeue ...; 1 dequeue ! empty; 0 dequeue ! empty`,
});
expect("invalid", "--checker queue", {
  "Jepsen's :exhausted means empty": `${oneLeft}; 0 dequeue ...; 0 dequeue exhausted !`,
});
expect("vacuous", "--checker queue", {
  "no delivery was seen": "0 enqueue 8; 1 drain ?; 0 drain = []",
});
expect("valid", "", {
  "a partitioned log is recognized in any order of the fields": [
    "jsonl",
    sketchHistory(
      "0 send@a x = 0; 0 assign {keys:[a],seek:beginning} = null; 0 offsets@a = {first:0,last:0}; 0 poll = {a:[[0,x]]}",
    )
      .map(({ value, ...rest }) => JSON.stringify({ value, ...rest }))
      .join("\n"),
  ],
});

expect("invalid", "--checker conditional-writes", {
  "a condition was never true": "0 write 8; 1 cas [3,9]",
});
expect("valid", "--checker conditional-writes --initial 6", {
  "a register returns to its initial value": "0 cas [6,8]; 1 cas [8,6]; 0 cas [6,9]",
});
expect("invalid", "--checker predicate", {
  "a row exists before its insert": jsonl("0 insert@a 8 ! exists; 0 insert@a 9"),
});

const oneRecord = "0 append@a x = {offset:0}; 0 read@a = [{replica:r,data:[x]}]";
expect("invalid", "--checker records", {
  "two records share an offset": jsonl(`${oneRecord}; 1 append@a y = {offset:0}`),
  "a file with records disappears": jsonl(`${oneRecord}; 1 read@a ! ErrNoKey`),
});

expect("invalid", "--checker service --option errorsBelow=20%", {
  "requests get no response": jsonl("0 write 7 ...; 1 write 8 ...; wait; 2 write 9; 2 read = 9"),
  "requests fail in an EDN file": "0 write 8; 0 write 9 ! timeout; 0 read ! timeout; 0 read = 8",
});
expect("valid", "--checker service --option errorsBelow=20%", {
  "a rejection that the model defines is served": jsonl(
    "0 release ! not-held; 1 release ! not-held; 0 acquire; 0 release; 1 acquire",
    "mutex",
  ),
});

const skew = `0 txn [[append,x,1],[r,y,null]] ...;
  1 txn [[append,y,2],[r,x,null]] = [[append,y,2],[r,x,[]]]; 0 txn = [[append,x,1],[r,y,[]]]`;
/** A transaction whose invocation lacks the results of its reads. */
const txn = (process: number, steps: string) =>
  `${process} txn [${steps.replace(/(\[r,\w),(\d|\[\d?\])/g, "$1,null")}] = [${steps}]`;
const filled = txn(0, "[w,x,1],[w,y,2]");

expect("invalid", "", {
  "a transaction reads an overwritten value": `${filled}; ${txn(0, "[w,x,3]")}; ${txn(1, "[r,x,1]")}`,
  "transactions are one JSON array": ["json", JSON.stringify(sketchHistory(skew))],
  "transactions are in a log": log(skew),
  "an invoked read has two elements": skew.replaceAll(",null", ""),
});
expect("invalid", "--model list-append", {
  "transactions have no function": edn(skew, ({ f: _, ...line }) => line),
});
expect("invalid", "--consistency serializable", {
  "transactions have no invocations": edn(skew, (line) => (line["type"] === "ok" ? line : [])),
  "write skew on rows that exist": `${filled}; ${txn(1, "[r,x,1],[r,y,2],[w,y,3]")}; ${txn(2, "[r,x,1],[r,y,2],[w,x,4]")}`,
});
expect("invalid", "--consistency serializable --assume wfr-keys,sequential-keys", {
  "write skew with blind writes": `${filled}; ${txn(1, "[r,x,1],[w,y,3]")}; ${txn(2, "[r,y,2],[w,x,4]")}`,
});
expect("invalid", "--consistency read-atomic", {
  "half of a transaction is seen": `${txn(0, "[append,x,1],[append,y,2]")}; ${txn(1, "[r,x,[]],[r,y,[2]]")}`,
});
expect("invalid", "--consistency repeatable-read", {
  "two reads of a row differ": `${filled}; ${txn(1, "[w,x,3]")}; ${txn(2, "[r,x,3],[r,x,1]")}`,
});
expect("valid", "--initial 6", {
  "rows have an initial value": `${filled}; ${txn(1, "[r,x,1],[r,z,6]")}`,
});
expect("valid", "--consistency strong-serializable", {
  "a level has Elle's name": `${filled}; ${txn(1, "[r,x,1]")}`,
});
expect("valid", "--consistency serializable", {
  "a write aborts several times": plume(
    "w(1,5,1,1) w(1,6,2,-1) w(1,6,2,-1) w(1,6,3,-1) r(1,5,2,2)",
  ),
  "a session number has 64 bits": plume("w(1,5,1,1) r(1,5,987654321098765,2)"),
});
expect("invalid", "--consistency snapshot-isolation", {
  "a lost update in Plume's format": plume(
    "w(1,5,1,1) r(1,5,2,2) w(1,6,2,2) r(1,5,3,3) w(1,7,3,3)",
  ),
});
expect("invalid", "--consistency parallel-snapshot-isolation", {
  "an effect is seen without its cause": plume(
    "w(1,5,1,1) r(1,5,2,2) w(2,6,2,2) r(1,0,3,3) r(2,6,3,3)",
  ),
});
