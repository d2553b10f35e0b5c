import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerPlan, ContainerSettings } from "../../../interfaces/container.ts";
import type { Capability, Cluster } from "../../../interfaces/control.ts";
import { dockerDriver } from "../docker-driver.ts";
import { requestOnce } from "./boot-echo.ts";

/** A store that logs each start in its data directory, and uses CPU time and memory on request. */
const program = `
const fs = require("node:fs");
if (process.env.NAME === "broken") throw new Error("unknown format");
fs.appendFileSync("/srv/data/starts", process.env.NAME + " ");
console.log("started as " + process.env.NAME);
process.on("SIGTERM", () => process.exit());
const held = [];
require("node:http").createServer(({ url }, response) => {
  if (url === "/spin") for (let n = 0; n < 1e8; n++);
  if (url === "/grow") held.push(Buffer.alloc(2 ** 25, 1));
  response.end(JSON.stringify(fs.readFileSync("/srv/data/starts", "utf8")));
}).listen(8080);`;

/** Boots one node of that store. Its versions are `next`, which has another image, and `broken`, which crashes. */
export function bootStore(
  run: string,
  needs: readonly Capability[] = [],
  settings: ContainerSettings = {},
): Promise<Cluster> {
  const named =
    (NAME: string): ContainerPlan["containerOf"] =>
    () => ({
      command: { script: "exec node /store.js" },
      user: "nobody",
      env: { NAME },
      files: { "/store.js": Buffer.from(program) },
      dataPath: "/srv/data",
      ...settings,
    });
  return dockerDriver().boot({
    run,
    systemName: "store",
    nodes: ["n1"],
    deployment: {
      kind: "containers",
      images: [{ packages: ["etcd-server"] }],
      port: 8080,
      containerOf: named("first"),
      versions: {
        // Any other image will do, and the tests of Redis need this one too.
        next: {
          images: [{ packages: ["redis-server", "redis-sentinel"] }],
          containerOf: named("second"),
        },
        broken: { images: null, containerOf: named("broken") },
      },
      setup: () => [],
      orders: { "is-second": { place: "here", script: () => 'test "$NAME" = second' } },
      logs: [],
      version: 'echo "store $NAME"',
      client: null,
      isRestarted: false,
    },
    needs: new Set(["upgrade", ...needs]),
    originNs: Number(process.hrtime.bigint()),
    followsLogs: true,
    seed: 1,
    onProgress: () => {},
    signal: new AbortController().signal,
  });
}

/** Waits until the store responds, and returns the names that it has started with. */
export async function readStarts(cluster: Cluster): Promise<unknown> {
  for (;;) {
    const outcome = await requestOnce(cluster, "n1", "/");
    if (outcome.kind === "response") return outcome.body;
    const [exit] = cluster.unexpectedExits();
    if (exit !== undefined) throw new Error(`n1 exited: ${exit.reason}`);
    await sleep(50);
  }
}

/** Probes until the state passes the test. `between` runs after each other probe. */
export async function probeUntil<State>(
  probe: (node: string, done: (error: Error | null, state?: State) => void) => void,
  test: (state: State) => boolean = () => true,
  between: () => Promise<unknown> = () => sleep(50),
): Promise<State> {
  for (;;) {
    const state = await new Promise<State>((resolve, reject) =>
      probe("n1", (error, state) => (state === undefined ? reject(error) : resolve(state))),
    );
    if (test(state)) return state;
    await between();
  }
}
