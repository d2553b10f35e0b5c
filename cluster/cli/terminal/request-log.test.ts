import t from "tap";
import { RequestLog } from "./request-log.ts";

const unserved = { completion: { type: "info", error: "503 no leader" }, said: "503 no leader" };
const served = { completion: { type: "ok", value: 1 }, said: "" };

function logged(play: (log: RequestLog) => void): readonly string[] {
  const said: string[] = [];
  const log = new RequestLog((text) => said.push(text));
  play(log);
  log.end();
  return said;
}

t.test("a repeated request is printed once", async (t) => {
  const said = logged((log) => {
    for (let round = 1; round <= 40; round += 1) {
      log.hear("read", "n1", { f: "read", key: `k${round}` }, served as never);
      for (const node of ["n1", "n2", "n3"]) {
        log.hear("write", node, { f: "write", key: `k${round}`, value: "v" }, unserved as never);
      }
    }
  });
  t.equal(said.length, 2, said.join("\n"));
  t.equal(said[0], "n1 read k1\n    ok 1");
  t.match(
    said[1],
    /^n1 write k1 "v"\n {4}info 503 no leader\n {4}\(the last of 120 responses in \d+\.\d s\)$/,
  );
});

t.test("the last response is the one that is printed", async (t) => {
  const said = logged((log) => {
    log.hear("write", "n1", { f: "write", key: "k1" }, unserved as never);
    log.hear("write", "n1", { f: "write", key: "k2" }, served as never);
    log.hear("read", "n2", { f: "read", key: "k2" }, served as never);
  });
  t.match(said, [
    /^n1 write k1\n {4}ok 1\n {4}\(the last of 2 responses/,
    /^n2 read k2\n {4}ok 1$/,
  ]);
});

t.test("a binary value is not printed", async (t) => {
  const completion = { type: "ok", value: { image: "\uFFFDPNG\r\n\u001a\n\0\0\0\rIHDR" } };
  t.same(
    logged((log) => log.hear("get", "n1", { f: "get" }, { completion, said: "" } as never)),
    ['n1 get\n    ok {"image":"(binary data)"}'],
  );
});
