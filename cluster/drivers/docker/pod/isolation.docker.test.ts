// Nothing leaves the machine, even if the isolation fails: the "outside" is a container of this test on a second network.
import { createServer } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type Docker from "dockerode";
import t, { type Test } from "tap";
import type { Cluster } from "../../../interfaces/control.ts";
import { plainLink } from "../../../interfaces/link-shape.ts";
import { readCompose } from "../../../systems/compose/read-compose.ts";
import { memberOf } from "../../real-control.ts";
import { bootLabel, ownerLabels, runLabel } from "../../run-labels.ts";
import { currentOwner } from "../../run-owner.ts";
import { readContainerLog } from "../engine/container-log.ts";
import { type Engine, requireEngine } from "../engine/engine.ts";
import { ensureNodeImage } from "../engine/node-image.ts";
import { removeBoot } from "../engine/remove-leftovers.ts";
import { runScript } from "../engine/run-script.ts";
import { bootEcho, settled } from "../testing/boot-echo.ts";
import { requireDocker } from "../testing/require-docker.ts";

const run = `internal-test-${process.pid}`;

/** Calls the outsider first. `/HOST` calls that host. The job fails once, so that Docker restarts it. */
const program = `
const call = (host) => new Promise((done) => {
  net.connect(8080, host, () => done("connected")).on("error", ({ code }) => done(code));
  setTimeout(done, 10000, "no response");
});
(process.env.OUTSIDER ? call(process.env.OUTSIDER) : Promise.resolve("")).then((outcome) => {
  console.log(outcome);
  if (os.hostname() === "migrate") {
    const isFirst = !fs.existsSync("/ran");
    fs.writeFileSync("/ran", "");
    process.exit(Number(isFirst));
  }
  http.createServer(async ({ url }, response) => response.end(url === "/" ? outcome : await call(url.slice(1)))).listen(8080);
});`;

async function startOutsider(t: Test, engine: Engine, Image: string) {
  const Labels = { [runLabel]: run, [bootLabel]: run, ...ownerLabels(currentOwner()) };
  t.teardown(() => removeBoot(engine, run));
  const network = await engine.createNetwork({ Name: run, Labels });
  const Cmd = ["node", "-e", "net.createServer((socket) => socket.destroy()).listen(8080)"];
  const HostConfig = { NetworkMode: run };
  const container = await engine.createContainer({ Image, Labels, Cmd, HostConfig });
  await container.start();
  const address = (await container.inspect()).NetworkSettings.Networks[run]?.IPAddress ?? "";
  return { network, container, address };
}

function bootApplication(folder: string, image: string, OUTSIDER: string, hasOpenNetwork: boolean) {
  const on = (...networks: string[]) => ({
    image,
    command: ["node", "-e", program],
    environment: networks.includes("front") ? {} : { OUTSIDER },
    networks,
  });
  const text = JSON.stringify({
    services: { api: on("back"), gateway: on("back", "front"), migrate: on("back") },
    networks: { back: { internal: hasOpenNetwork }, front: {} },
  });
  const choice = { nodes: ["api"], ignored: [], application: {} };
  const { topology, containers } = readCompose(join(folder, "compose.yaml"), text, choice);
  return bootEcho({
    run,
    nodes: ["api", "gateway"],
    needs: new Set(["kill", "cut", "calls", "shape-links", "reset-links"] as const),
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
      hasOpenNetwork,
      topology,
    },
  });
}

/** Injects and heals each kind of rule that a fault can add to the pod of `api`. */
async function disturb({ control }: Cluster): Promise<void> {
  const links = [{ from: "gateway", to: "api" }];
  const throttled = { ...plainLink, nsPerByte: 1000 };
  const trap = { side: "requests", action: "reset", passMax: 0 } as const;
  for (const isOn of [true, false]) {
    await settled((done) => control[isOn ? "cut" : "join"](links, done));
    await settled((done) => control.shapeLinks(links, isOn ? throttled : null, done));
    await settled((done) => control.calls?.setTrap(links, trap, isOn, done));
    await settled((done) => control.resetLinks(links, done));
    await settled((done) => control[isOn ? "kill" : "start"]("api", done));
  }
}

async function get(url: string): Promise<string> {
  for (;;) {
    const response = await fetch(url, { headers: { connection: "close" } }).catch(() => null);
    if (response !== null) return response.text();
    await sleep(50);
  }
}

async function rulesOf(holder: Docker.Container): Promise<string> {
  const { said } = await runScript(holder, "iptables -S | grep INTERNAL; ip6tables -S OUTPUT");
  return said;
}

async function start(t: Test, hasOpenNetwork: boolean) {
  const engine = await requireEngine();
  const progress = { signal: new AbortController().signal, onProgress: () => undefined };
  const { name: image } = await ensureNodeImage(engine, {}, progress);
  const outsider = await startOutsider(t, engine, image);
  const cluster = await bootApplication(t.testdir(), image, outsider.address, hasOpenNetwork);
  t.teardown(() => cluster.down());
  const all = await engine.listContainers({
    all: true,
    filters: { label: [`${runLabel}=${run}`] },
  });
  const named = (end: string) =>
    engine.getContainer(all.find(({ Names: [name] }) => name?.endsWith(end))?.Id ?? "");
  const direct = (node: string): string => `http://${cluster.addresses[node]?.host}:8080`;
  return { outsider, cluster, named, direct };
}

t.test("an open network isolates only internal networks", await requireDocker(), async (t) => {
  const { outsider, named, direct } = await start(t, true);
  const holders = [named("-api-holder"), named("-gateway-holder")];
  for (const { id } of holders) await outsider.network.connect({ Container: id });
  t.equal(await get(`${direct("gateway")}/${outsider.address}`), "connected");
  t.equal(await get(`${direct("api")}/${outsider.address}`), "ENETUNREACH");
  t.notOk((await named("-gateway-holder").inspect()).HostConfig.Dns);
  for (const { id } of holders) await outsider.network.disconnect({ Container: id });
});

t.test("a service has no way out by default", await requireDocker(), async (t) => {
  const { outsider, cluster, named, direct } = await start(t, false);
  const [api, gateway] = [named("-api-holder"), named("-gateway-holder")];
  const { NetworkSettings, HostConfig } = await api.inspect();
  const published = `http://127.0.0.1:${NetworkSettings.Ports["8080/tcp"]?.[0]?.HostPort}`;

  t.equal(await get(published), "ENETUNREACH", "its first call fails, and its port is published");
  t.equal(await get(direct("api")), "ENETUNREACH");
  const jobLog = await readContainerLog(named("-beside-migrate"));
  t.match(String(jobLog), /^(.*ENETUNREACH\n){2}$/, "each attempt of a job is isolated");
  t.same(HostConfig.Dns, ["127.0.0.153"], "Docker forwards lookups only within the pod");
  t.equal(await get(`${published}/db.invalid`), "ENOTFOUND", "such a lookup gets a response");
  const rules = await rulesOf(api);
  t.match(rules, "-A OUTPUT ! -o lo -j INTERNAL");
  t.match(rules, "-A OUTPUT ! -o lo -j DROP", "IPv6 is closed");

  const dockerHost = Object.values(NetworkSettings.Networks)[0]?.Gateway ?? "";
  const server = createServer((socket) => socket.destroy()).listen(8080, dockerHost);
  // The address exists here only if the engine runs on this machine.
  server.on("error", () => {});
  t.teardown(() => server.close());
  t.equal(await get(`${published}/${dockerHost}`), "ENETUNREACH", "the host is out of reach");

  await get(direct("gateway"));
  await disturb(cluster);
  t.equal(await rulesOf(api), rules, "faults leave the rules alone");
  t.equal(await get(published), "ENETUNREACH", "a restart is isolated");
  t.equal(await get(`${published}/gateway`), "connected");
  t.equal(await get(`${direct("gateway")}/api`), "connected");

  // With a direct path to the outsider, only the pod's rules decide.
  for (const { id } of [api, gateway]) await outsider.network.connect({ Container: id });
  t.equal(await get(`${direct("gateway")}/${outsider.address}`), "ENETUNREACH");
  t.equal(await get(`${direct("api")}/${outsider.address}`), "ENETUNREACH");
  const host = (await api.inspect()).NetworkSettings.Networks[run]?.IPAddress;
  const client = `node -e 'http.get(process.argv[1], (one) => console.log(one.resume().statusCode))' "$1"`;
  const { said } = await runScript(outsider.container, client, { args: [`http://${host}:8080`] });
  t.equal(said, "200", "a remote client gets its response");
  for (const { id } of [api, gateway]) await outsider.network.disconnect({ Container: id });
});
