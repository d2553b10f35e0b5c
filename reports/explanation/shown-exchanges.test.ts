import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";
import type { Anomaly } from "porcupine-ts";
import t from "tap";
import type { PairedOperation } from "../operations/operation.ts";
import type { CheckerResult, KeptResponse } from "../result.ts";
import { exchangesOf } from "./shown-exchanges.ts";

const put = { index: 4, f: "put", key: "k", input: { value: "a", version: 1 }, call: 1e9 };
const shown = (...responses: Omit<KeptResponse, "operation">[]) =>
  exchangesOf(
    { responses: responses.map((one) => ({ ...one, operation: 4 })) } as unknown as CheckerResult,
    {} as Anomaly,
    [put as PairedOperation],
  );
const read = { method: "GET", url: "http://n1:80/k?stale", headers: {}, body: null };

t.test("a write that only Whitewater's own read decided was never sent", async (t) => {
  const own = { text: "200 7", request: read, isOwnRead: true } as const;
  const write = { text: "200 true", request: { ...read, method: "PUT", body: "a" } };

  t.match(shown(own).exchanges[0]?.title, /^Whitewater's own read before put.*: GET .*\?stale$/);
  t.match(shown(own).notes[0], /^put.* at 1\.000 s was never sent/);
  t.notMatch(shown(own, write).notes.join(), "never sent");
});

t.test("the curl command sends the same request", async (t) => {
  const server = createServer(async (asked, response) => {
    const { method, url, headers } = asked;
    const [type, own] = [headers["content-type"], headers["x-own"]];
    response.end(JSON.stringify({ method, url, type, own, body: await text(asked) }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  const [url, body] = ["/k[1-2]?a=b&c", "@it's $HOME\n\u001b`id`"];
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const request = { method: "PUT", url: origin + url, headers: { "x-own": "a 'b'" }, body };

  const curl = String(shown({ text: "", request }).exchanges[0]?.curl);
  const { stdout } = await promisify(execFile)("bash", ["-c", `${curl} --noproxy '*'`]);

  const seen = JSON.parse(stdout.slice(stdout.indexOf("{")));
  t.same(seen, { method: "PUT", url, own: "a 'b'", body });
  t.equal(shown({ text: "", request: { ...request, isCut: true } }).exchanges[0]?.curl, undefined);
});
