import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import t from "tap";
import type { BootOptions, EarlyControl } from "../../../interfaces/control.ts";
import type { Aim, CallProxy, SeenCall } from "../../../interfaces/named-calls.ts";
import { readCompose } from "../../../systems/compose/read-compose.ts";
import { memberOf } from "../../real-control.ts";
import { runLabel } from "../../run-labels.ts";
import { requireEngine } from "../engine/engine.ts";
import { ensureNodeImage } from "../engine/node-image.ts";
import { runScript } from "../engine/run-script.ts";
import { bootEcho, settled } from "../testing/boot-echo.ts";
import { requireDocker } from "../testing/require-docker.ts";

const run = `proxies-test-${process.pid}`;

/** The store counts the calls of each path on a port that no file declares. The api passes `/PORT/PATH` on to it. */
const program = `
const call = (target) => new Promise((done) =>
  http.request("http://store:" + target, { method: "POST", agent: false }, (one) => one.on("data", (text) => done(String(text))))
    .on("error", ({ code }) => done(code)).end());
const migrate = () => call("9123/migrate").then((outcome) => outcome === "ECONNREFUSED" && setTimeout(migrate, 50));
const callAndClose = () => new Promise((done) => {
  const socket = net.connect(9123, "store").setTimeout(10_000, () => done(false)).on("data", () => done(socket.end()));
  socket.on("error", () => done(false)).write("GET /peer HTTP/1.1\\r\\nHost: store\\r\\n\\r\\n");
});
const burst = async (count = 0) => count < 2500 && (await callAndClose()) ? burst(count + 1) : String(count);
const counts = {};
if (os.hostname() === "migrate") migrate();
else http.createServer(async ({ url }, response) => response.end(await (url === "/burst" ? burst() : call(url.slice(1))))).listen(8080);
if (os.hostname() === "store")
  http.createServer(({ url, socket }, response) =>
    response.end(url === "/peer" ? socket.remoteAddress : String(counts[url] = (counts[url] ?? 0) + 1))).listen(9123, "0.0.0.0");`;

async function bootApplication(folder: string, beforeStart: BootOptions["beforeStart"]) {
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name: image } = await ensureNodeImage(await requireEngine(), {}, progress);
  const service = { image, command: ["node", "-e", program] };
  const text = JSON.stringify({
    services: { api: service, store: service, migrate: service },
    networks: { default: { internal: true } },
  });
  const choice = { nodes: ["api"], ignored: [], application: {} };
  const { topology, containers } = readCompose(join(folder, "compose.yaml"), text, choice);
  return bootEcho({
    run,
    nodes: ["api", "store"],
    needs: new Set(["kill", "calls", "named-calls"] as const),
    beforeStart,
    deployment: {
      kind: "containers",
      images: [{ name: image }],
      port: 8080,
      containerOf: ({ node }) => memberOf(new Map(Object.entries(containers)), node),
      setup: () => [],
      logs: [],
      version: null,
      client: null,
      isRestarted: false,
      topology,
    },
  });
}

async function until<Value>(read: () => Promise<Value | undefined>): Promise<Value> {
  return (await read()) ?? sleep(20, read).then(until);
}

function nextHit({ takeLog }: CallProxy): Promise<SeenCall> {
  return until(async () => (await promisify(takeLog)()).calls.find(({ hit }) => hit));
}

function aimAt(caller: string, path: string, fault: Aim["fault"]): Aim {
  return { caller, callee: "store", name: `POST ${path}`, fault, occurrence: 1 };
}

async function interruptJob({ proxy, kill, start }: EarlyControl): Promise<void> {
  const aim = aimAt("migrate", "/migrate", "hold-after");
  await promisify(proxy.setAim)(aim, true);
  void nextHit(proxy).then(async ({ node }) => {
    await promisify(kill)(node);
    await promisify(proxy.setAim)(aim, false);
    await promisify(start)(node);
  });
}

async function killProxy(node: string): Promise<void> {
  const engine = await requireEngine();
  const filters = { label: [`${runLabel}=${run}`], name: [`-${node}-holder`] };
  const [holder] = await engine.listContainers({ filters });
  await runScript(
    engine.getContainer(holder?.Id ?? ""),
    "kill -9 $(grep -lzx -- - /proc/[0-9]*/cmdline | cut -d/ -f3) || true",
  );
}

t.test("a proxy reads and fails the calls of each service", await requireDocker(), async (t) => {
  const cluster = await bootApplication(t.testdir(), interruptJob);
  t.teardown(() => cluster.down());
  const { calls, kill, start } = cluster.control;
  if (calls?.proxy === undefined) throw new Error("no proxy");
  const [proxy, host] = [calls.proxy, cluster.addresses["api"]?.host];
  const call = (target: string): Promise<string> =>
    until(() =>
      fetch(`http://${host}:8080/${target}`).then(
        (one) => one.text(),
        () => undefined,
      ),
    );

  t.equal(await call("9123/migrate"), "3", "the job was killed after its call, and ran again");
  t.has(await promisify(calls.count)(), { "api>store": 2 }, "each message counts once");
  t.equal(await call("9123/peer"), host, "the callee sees the caller's address");
  t.equal(await call("9124/closed"), "ECONNREFUSED");

  await promisify(kill)("api");
  await promisify(proxy.setAim)(aimAt("api", "/charge", "reset-after"), true);
  await promisify(start)("api");
  t.same([await call("9123/charge"), await call("9123/charge")], ["ECONNRESET", "2"]);
  t.has(await nextHit(proxy), { node: "api", callee: "store", name: "POST /charge" });

  t.equal(await call("burst"), "2500", "no connection hangs when source ports recur");

  const trap = { side: "responses", action: "reset", passMax: 0 } as const;
  await settled((done) => calls.setTrap([{ from: "api", to: "store" }], trap, true, done));
  t.equal(await call("9123/charge"), "ECONNRESET", "a blind fault reaches the caller");

  t.same(cluster.unexpectedExits(), []);
  await killProxy("api");
  const reason = "the call proxy of api exited with SIGKILL";
  t.has(await until(async () => cluster.unexpectedExits()[0]), { reason, lost: "runtime" });
  await t.rejects(promisify(proxy.takeLog)(), { message: reason });
  await t.rejects(promisify(proxy.setAim)(aimAt("api", "/", "reset-after"), false));
});
