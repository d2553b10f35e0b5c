import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import t from "tap";
import { loadRegistries } from "../../../simulation/registry/registry.ts";
import { keepSystem, readArchivedSystem } from "../../../systems/archive/archived-system.ts";
import { withOriginalSuite } from "../../../systems/archive/original-system.ts";
import { listSystemFiles } from "../../../systems/archive/shared-files.ts";
import { readSystem } from "../../../systems/read-system.ts";
import { openSuite } from "./open-suite.ts";
import { maskPath, RecordingProxy } from "./recording-proxy.ts";

const { models } = await loadRegistries();
const server = createServer(async (sent, response) => {
  if (sent.url === "/hang") return;
  if (sent.url === "/file")
    return sent.socket.end(
      `HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Disposition: é日\r\nTrailer: a\r\n\r\nx`,
    );
  if (sent.url === "/moved")
    return response.writeHead(302, { Location: `https://${sent.headers.host}/new` }).end();
  if (sent.url === "/crash") return sent.socket.destroy();
  if (sent.url === "/events") return response.write("first");
  response.writeHead(201, { "Set-Cookie": ["a=1", "b=2"] });
  response.end(`${sent.headers.host} ${sent.url} ${await text(sent)}`);
}).on("upgrade", (_, socket) => {
  socket.write("HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
  socket.pipe(socket);
});
await once(server.listen(0, "127.0.0.1"), "listening");
t.teardown(() => server.close().closeAllConnections());
const address = { host: "127.0.0.1", port: server.address().port };
const into = (seen) => (sent) => (response) => seen.push({ ...sent, ...response });

async function startProxy(t, timeoutMs = 60_000) {
  const [proxy, seen] = [new RecordingProxy(null), []];
  t.teardown(() => proxy.close());
  proxy.aimAt({ node: "api", address, timeoutMs, onRequest: into(seen) });
  return { proxy, seen, url: await proxy.listen() };
}

t.test("a path keeps only words and small numbers", async (t) => {
  t.equal(maskPath("/api/v1/carts/12/addItem.json?token=x"), "/api/v1/carts/12/addItem.json");
  for (const secret of ["493817", "a@b.org", "9f1c2ab0-77aa", "xKqPzWmTbRnY", "x;jsessionid=ab"])
    t.equal(maskPath(`/reset/${secret}/confirm`), "/reset/*/confirm");
});

t.test("the proxy changes nothing in an exchange", async (t) => {
  const { seen, url } = await startProxy(t);
  const response = await fetch(`${url}/carts?key=1`, { method: "POST", body: "seats" });

  t.equal(await response.text(), `${new URL(url).host} /carts?key=1 seats`);
  t.same(response.headers.getSetCookie(), ["a=1", "b=2"]);
  t.same(seen, [{ method: "POST", path: "/carts", node: "api", status: 201 }]);
  const { headers } = await fetch(`${url}/file`);
  t.equal(Buffer.from(headers.get("content-disposition"), "latin1").toString(), "é日");
});

t.test("a redirect to HTTPS leads back to the proxy", async (t) => {
  const { url } = await startProxy(t);
  t.equal((await fetch(`${url}/moved`)).url, `${url}/new`);
});

t.test("a request without a response gets status 502", async (t) => {
  const [patient, hasty] = [await startProxy(t), await startProxy(t, 50)];

  t.equal((await fetch(`${patient.url}/crash`)).status, 502);
  t.equal((await fetch(`${hasty.url}/hang`)).status, 502);
  t.match([...patient.seen, ...hasty.seen], [{ error: "ECONNRESET" }, { error: "timeout" }]);
});

t.test("streams and upgrades pass, and end with their round", async (t) => {
  const { proxy, seen, url } = await startProxy(t);
  const offer = (Upgrade, method) =>
    request(url, { method, headers: { Connection: "Upgrade", Upgrade } });
  const events = (await fetch(`${url}/events`)).body.getReader();
  const [, socket] = await once(offer("websocket", "GET").end(), "upgrade");
  socket.write("ping");

  t.equal(String(await once(socket, "data")), "ping");
  t.equal(Buffer.from((await events.read()).value).toString(), "first");
  t.match(await text((await once(offer("h2c", "POST").end("body"), "response"))[0]), / body$/);
  const hanging = fetch(`${url}/hang`);
  await once(server, "request");
  proxy.aimAt(null);
  await Promise.all([once(socket, "close"), t.rejects(events.read()), t.rejects(hanging)]);
  t.match(seen, [{ status: 200 }, { status: 101 }, { status: 201 }, { isCancelled: true }]);
});

const application = "system: shop\ncompose: compose.yaml\nentry: api:80\n";
function project(t, keys) {
  const folder = t.testdir({
    "compose.yaml": "services: { api: { image: api, deploy: { replicas: 2 } } }",
    "base.yaml": `${application}operations: { buy: { http: POST /, readOnly: false } }`,
    tests: {
      "system.yaml": keys,
      ".gitignore": "dump.sql",
      "dump.sql": "",
      "a.test.mjs": `await fetch(process.env.BASE_URL_API + "/a"); console.log("1 failed"); process.exit(3);`,
    },
    run: {},
  });
  return { folder, read: () => readSystem(join(folder, "tests/system.yaml"), models) };
}
const withLoad = "extends: ../base.yaml\nload: { run: read x; node a.test.mjs }\n";

t.test("a round runs in the folder of its file, and reports its output", async (t) => {
  const { folder, read } = project(t, withLoad);
  const addresses = { "api-1": address, "api-2": address };
  const [suite, seen] = [openSuite(read(), { addresses, logFolder: folder }), []];
  t.teardown(suite.close);
  const round = { number: 2, stage: "end", turn: 1, timeoutMs: 60_000, onRequest: into(seen) };

  const failure = await new Promise((onEnd) => suite.start({ ...round, onEnd }));

  t.equal(failure, "exited with code 3: 1 failed");
  t.same([suite.turns, seen], [2, [{ method: "GET", path: "/a", node: "api-2", status: 201 }]]);
  t.match(
    readFileSync(join(folder, "suite-end.log"), "utf8"),
    "round 2 exited with code 3\n1 failed",
  );
});

t.test("a round passes if the command exits with code 0", async (t) => {
  const { folder, read } = project(t, 'extends: ../base.yaml\nload: { run: "true" }');
  const address = { host: "127.0.0.1", port: 0 };
  const suite = openSuite(read(), { addresses: { "api-1": address }, logFolder: folder });
  t.teardown(suite.close);
  const round = { number: 1, stage: "end", turn: 0, timeoutMs: 60_000, onRequest: into([]) };

  t.equal(await new Promise((onEnd) => suite.start({ ...round, onEnd })), null);
});

t.test("mistakes are refused with their line", async (t) => {
  t.throws(project(t, `${withLoad}rate: 5/s`).read, /system.yaml:3:1: rate: does not apply/);
  t.throws(project(t, "system: a\nimage: a\nload: { run: a }").read, /3:1: `load` needs an app/);
  t.throws(project(t, "extends: ../base.yaml\nload: pytest").read, /2:7: load: expected a mapping/);
});

t.test("a run refers to its suite, and a bundle includes it", async (t) => {
  const { folder, read } = project(t, withLoad);
  const run = join(folder, "run");
  await keepSystem(read(), run);
  writeFileSync(join(run, "workload.yaml"), `system: ${read().file}`);
  const repeat = () => withOriginalSuite(run, readArchivedSystem(run, models).system);

  t.notOk(existsSync(join(run, "system/tests/a.test.mjs")));
  t.equal(repeat().suite.original, join(folder, "tests"));
  execFileSync("git", ["init", "-q", folder]);
  const { files } = listSystemFiles(run, 1);
  t.same(
    ["a.test.mjs", "dump.sql"].map((name) => files.has(`system/tests/${name}`)),
    [true, false],
  );
  rmSync(join(folder, "tests"), { recursive: true });
  t.throws(repeat, /does not include the suite/);
});
