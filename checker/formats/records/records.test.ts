import t from "tap";
import { readOps } from "../../testing/read-ops.ts";

const header = "client,op,key,value,call,return";
const rows = ["1,read,x,7,30,40", "0,write,x,7,10,35"];
const csv = (...lines: readonly string[]): string => `${lines.join("\n")}\n`;
const clean = csv(header, ...rows);
const events = ["0 invoke write x 7", "1 invoke read x", "0 ok write x 7", "1 ok read x 7"];
const records = [
  { client: 1, op: "read", key: "x", value: 7, call: 30, return: 40 },
  { client: 0, op: "write", key: "x", value: 7, call: 10, return: 35 },
];

t.test("records are put in time order, however the file is written", async (t) => {
  const nested = records.map(({ client, op, key, value, call, return: end }) => ({
    ClientId: client,
    Input: { Op: op.toUpperCase(), Key: key, Value: op === "read" ? 0 : value },
    Call: call,
    Output: op === "read" ? { Value: value } : null,
    Return: end,
  }));
  for (const [what, text] of Object.entries({
    clean,
    semicolons: clean.replaceAll(",", ";").replace(";35", ";35,5"),
    tabs: clean.replaceAll(",", "\t"),
    mark: `\ufeff${clean}`,
    quoted: clean.replace(/[^,\n]+/g, '"$&"'),
    title: `Run 4, cluster B, Tuesday\n,,,,,\n${clean}\n,,,,,\n`,
    concatenated: csv(header, rows[0] ?? "", header, rows[1] ?? ""),
    names: csv("Thread ID, Operation, Key, Value, start_time_ms, End (ms)", ...rows),
    array: JSON.stringify(records),
    indented: JSON.stringify(records, null, 2),
    lines: csv(...records.map((record) => JSON.stringify(record))),
    strings: JSON.stringify(records).replace(/(?<="(?:client|call|return)":)\d+/g, '"$&"'),
    porcupine: JSON.stringify(nested),
  })) {
    t.same(readOps(text).events, events, what);
  }
  t.same(readOps(clean).sourceLines, [3, 2, 3, 2]);
  t.match(readOps(`A title\n${clean}`).notes?.join(), /skipped 1 line above the header on line 2/);
});

t.test("columns with other names must be named", async (t) => {
  const text = csv("client,op,key,value,a,b", ...rows);
  t.throws(() => readOps(text), { message: /^line 1: .*--columns call=NAME.* value, a, b$/ });
  t.throws(() => readOps(text, { call: "a", return: "c" }), { message: /no column "c"/ });
  t.same(readOps(text, { call: "a", return: "b" }).events, events);
  t.throws(() => readOps(clean.replace("value", "seen")), { message: /--columns value=NAME/ });
});

t.test("times keep their order to the nanosecond, and touching times are concurrent", async (t) => {
  const typesOf = (...times: readonly string[]): string =>
    readOps(csv(header, ...times.map((pair, client) => `${client},write,x,1,${pair}`)))
      .ops.map(({ type }) => type)
      .join();
  const [inTurn, atOnce] = ["invoke,ok,invoke,ok", "invoke,invoke,ok,ok"];
  const long = (last: number): string => `170000000000000000${last}`;
  t.equal(typesOf("1,2", "2,3"), atOnce);
  t.equal(typesOf(`${long(1)},${long(2)}`, `${long(3)},${long(4)}`), inTurn);
  t.equal(typesOf('900,"1,000.5"', "1 001,1.002.000"), inTurn);
  t.equal(typesOf("1ms,1.5s", "1600ms,2s"), inTurn);
  const day = "2024-05-01T";
  const dates = [
    `${day}14:00:00+02:00,${day}12:00:01.000000001Z`,
    `${day}12:00:01.000000002Z,${day}12:00:02Z`,
  ];
  t.equal(typesOf(...dates), inTurn);
  const json = [1, 3].map(
    (at) => `{"op":"write","value":1,"call":${long(at)},"return":${long(at + 1)}}`,
  );
  t.same(
    readOps(csv(...json)).ops.map(({ time }) => time),
    [0, 1, 2, 3],
  );
});

t.test("only a certain failure is a failure, and a client continues after a timeout", async (t) => {
  const read = readOps(
    csv(
      "client,op,value,status,call,return",
      "0,write,1,timeout,1,2",
      "0,write,2,error,3,4",
      "0,write,3,failed,5,6",
      "0,write,4,,7,-1",
      "1,read,,OK,8,9",
    ),
  );
  t.same(
    read.events.filter((event) => !event.includes("invoke")),
    ["0 info write", "0#2 info write", "0#3 fail write", "1 ok read null"],
  );
  t.ok(read.notes?.includes("3 operations may or may not have taken effect"));
  const cas = readOps(
    csv("op,old,new,result,call,return", "cas,1,2,true,1,2", "cas,1,3,false,3,4"),
  );
  t.same(cas.events, ["0 invoke cas [1,2]", "0 ok cas true", "0 invoke cas [1,3]", "0 fail cas"]);
  t.equal(cas.hasClients, false);
});

t.test("a result that may be an error is never taken as success", async (t) => {
  const last = (row: string) =>
    readOps(
      csv("op,value,result,call,return", "write,pending,ok,1,2", "read,,5,3,4", `${row},5,6`),
    ).events.at(-1);
  t.equal(last("read,,timeout"), "0 info read");
  t.equal(last("write,5,false"), "0 info write");
  t.equal(last("read,5,ok"), "0 ok read 5");
  t.equal(last("read,,pending"), '0 ok read "pending"', "a written value");
  t.equal(last("read,,garbage"), '0 ok read "garbage"', "left to the checker");
  t.equal(last("write,abc,abc"), '0 ok write "abc"', "an echo");
  for (const row of ["write,5,EPIPE", "write,5,no leader", "write,5,503", "read,,ECONNRESET"]) {
    t.throws(() => last(row), { message: /^line 4: cannot tell whether .* status column/ }, row);
  }
});

t.test("the values of get, put and append are strings", async (t) => {
  const { events } = readOps(csv(header, "0,get,k,,1,2", "0,append,k,1.50,3,4"));
  t.same(events.slice(1, 3), ['0 ok get k ""', '0 invoke append k "1.50"']);
});

t.test("a bad record is rejected with its line and what to do", async (t) => {
  const write = (times: string): string => `0,write,x,1,${times}`;
  const json = JSON.stringify(records[0]);
  const epochs = ["1700000000000,1700000000005", "1700000001,1700000002", "1700000003000,"];
  const cases: readonly (readonly [string, RegExp])[] = [
    [clean + csv(write("9,8")), /^line 4: the return \(8\) is before the call \(9\)\. Use one/],
    [csv(header, ...epochs.map(write)), /^line 3: mixed time units: 1700000001 is in seconds/],
    [clean + csv(write("50ms,60ms")), /^line 4: mixed time units: .* Write all times in one unit/],
    [csv(header, write("10,15000"), write("20,25000")), /^line 2: mixed time units: every return/],
    [clean + csv(write("1.7E+18,1.7E+18")), /^line 4: a spreadsheet has rounded/],
    [clean + csv(write("1.200,1.300")), /^line 4: the time 1\.[23]00 may be a fraction or/],
    [clean.replaceAll("\n", "\r"), /^line 1: the lines end with CR alone/],
    [`{"calls":[${json}]}`, /^line 1: .* with jq \.calls$/],
    [csv("op,data,call,return", "write,1,2,3"), /^line 1: .*--columns value=NAME/],
    [clean + csv(write("soon,8")), /^line 4: expected a time such as/],
    [`${clean}0,write,x`, /^line 4: the file ends in the middle .* Restore/],
    [`${clean}0,write,x,"a`, /^line 4: the file ends in the middle/],
    [clean + csv("0,write,x,1,50"), /^line 4: expected 6 cells like the header, got 5/],
    [clean + csv("0,write,x,[1,2],50,60"), /^line 4: .* got 7\. Put double quotes/],
    [`${json}\n${json.slice(0, 20)}`, /^line 2: the file ends in the middle/],
    [`[${json},\n${json.slice(0, 20)}`, /^line 2: .* delete this object and close the array/],
    [csv(`${header},status`, write("1,2,503")), /^line 2: expected ok, fail or unknown/],
  ];
  for (const [text, message] of cases) t.throws(() => readOps(text), { message }, `${message}`);
});
