import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { program } from "../../../../built-in/kvsrv/program.ts";
import { system } from "../../../../built-in/kvsrv/system.ts";
import type { Scenario } from "../scenario.ts";
import { KvLab } from "./kv-lab.ts";

const clientCount = 100_000;
const bytesPerClientMax = 200;

/** From lab 2: the server stores state per key, not per client. The test measures the memory of the whole simulation. */
export const memory: Scenario = {
  name: "2 MemPutManyClientsReliable",
  run: (seed) => {
    const lab = new KvLab({ system, program, nodeCount: 1, seed });
    putInTurn(lab, 0, 1);
    const before = heapBytes();
    putInTurn(lab, 1, clientCount);
    const perClient = (heapBytes() - before) / clientCount;
    if (perClient > bytesPerClientMax) {
      lab.fail(`${perClient.toFixed(1)} bytes per client, expected at most ${bytesPerClientMax}`);
    }
  },
};

/** Each put uses a new client. No history is kept, because the history itself would grow. */
function putInTurn(lab: KvLab, first: number, count: number): void {
  const end = first + count;
  let version = first;
  const put = (): void => {
    const client = system.openClient("versioned-kv", {
      env: lab.world.clientEnv,
      nodes: lab.nodes,
      process: version,
      thread: 0,
      route: "leader",
      seed: "memory",
      timeoutMs: 1000,
    });
    const value = { value: `${version}`.padStart(1000, "x"), version };
    client.invoke({ f: "put", key: "k", value }, ({ type, error }) => {
      if (type !== "ok") lab.fail(`put ${version} returned ${error}`);
      client.close();
      version += 1;
      if (version < end) put();
    });
  };
  put();
  if (!lab.until(() => version === end, count * 10)) lab.fail(`only ${version} puts completed`);
}

function heapBytes(): number {
  setFlagsFromString("--expose-gc");
  const collectGarbage = runInNewContext("gc") as () => void;
  for (let round = 0; round < 3; round++) collectGarbage();
  return process.memoryUsage().heapUsed;
}
