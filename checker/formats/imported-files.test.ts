import { join } from "node:path";
import { gzipSync } from "node:zlib";
import t from "tap";
import { checkFile } from "../node/check-file.ts";
import { createRandom } from "../testing/random.ts";

const random = createRandom(3);
const tar = Buffer.alloc(1024);
tar.write("history.edn");
tar.write("ustar", 257);
const binaries = {
  tar,
  tgz: gzipSync(tar),
  zeros: Buffer.alloc(600),
  noise: Buffer.from(Array.from({ length: 2000 }, () => random.below(256))),
};
const edn = (f: string, ending: string) =>
  `{:process 0 :type :invoke :f :${f}}\n{:process 0 :f :${f} :type ${ending}}\n`;
const folder = t.testdir({
  ...binaries,
  retried: "w(1,5,0,-1)\nw(1,5,1,-1)\nw(1,5,0,1)\nw(2,0,0,-1)\nr(1,5,1,2)\nr(2,0,1,2)\n",
  aborted: "w(1,5,0,-1)\nw(1,5,0,-1)\nr(1,5,1,2)\n",
  twoSessions: "w(1,5,9007199254740992,0)\nr(1,0,9007199254740993,1)\n",
  oneSession: "w(1,5,9007199254740993,0)\nr(1,0,9007199254740993,1)\n",
  nilReads: edn("read", ":ok :value nil").repeat(2),
  rejected: edn("insert", ":fail :error :exists"),
  failures: '{"process":0,"type":"invoke","f":"read"}\n{"process":0,"type":"fail","f":"read"}\n',
  records: '{"op":"write","value":1,"call":1,"return":2,"status":"fail"}\n',
});

const defaults = {
  format: "auto",
  options: {},
  timeoutMs: 60_000,
  memoryBytes: 2 ** 31,
  reuseThread: true,
};

t.test("a binary file is rejected with the names of the formats", async (t) => {
  const message = /is (an archive \(tar\)|binary)[^\\]*formats are: jsonl, .*csv$/;
  for (const name of Object.keys(binaries))
    await t.rejects(
      checkFile({ ...defaults, file: join(folder, name), checker: "bank" }),
      { message },
      name,
    );
});

const causal = { checker: "transactions", options: { consistency: "causal" } };
const service = { checker: "service", options: { errorsBelow: "50%" } };
for (const [name, check, verdict, title] of [
  ["retried", causal, "valid", "an aborted write may be retried"],
  ["aborted", causal, "invalid", "a write that only aborts may not be read"],
  ["twoSessions", causal, "valid", "64-bit session numbers stay distinct"],
  ["oneSession", causal, "invalid", "a 64-bit session keeps its order"],
  ["nilReads", service, "valid", "a read of nil is a served request"],
  ["failures", service, "invalid", "service checks a history in which everything failed"],
  ["records", service, "invalid", "service reads records of whole operations"],
  ["rejected", { checker: "predicate" }, "invalid", "a rejection alone can be an anomaly"],
] as const) {
  t.test(title, async (t) => {
    const { result } = await checkFile({ ...defaults, file: join(folder, name), ...check });

    t.equal(result.verdict, verdict);
  });
}
