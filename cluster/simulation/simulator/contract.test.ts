import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t from "tap";
import type { Cluster } from "../../interfaces/control.ts";
import { contractNodeOptions, controlContract } from "../../tools/testing/control-contract.ts";
import { program } from "../../tools/testing/echo.ts";
import { calm } from "./world/background-faults.ts";
import { createWorld, type World } from "./world/world.ts";

const nodes = ["n1", "n2", "n3"];

/** Boots a world as a driver would. Its time advances automatically, much faster than the host's time. */
function boot(): { readonly cluster: Cluster; readonly world: World } {
  const texts: Record<string, string> = {};
  const keep = (file: string, line: string): void => {
    texts[file] = `${texts[file] ?? ""}${line}\n`;
  };
  const world = createWorld({
    program,
    rules: program.rules,
    nodes,
    options: contractNodeOptions,
    seed: 1,
    background: calm,
    codecs: true,
    onTrace: (node, _inc, record) => keep(`trace/${node}.jsonl`, JSON.stringify(record)),
    onLog: (node, line) => keep(`logs/${node}.log`, line),
  });
  const ticker = setInterval(() => world.runUntil(world.now() + 50e6), 1);
  const down = async (): Promise<void> => {
    for (const node of nodes) world.control.kill(node, () => undefined);
    world.runUntil(world.now() + 1e9);
  };
  t.teardown(() => clearInterval(ticker));
  const collect = async (folder: string): Promise<void> => {
    for (const kind of ["trace", "logs"]) mkdirSync(join(folder, kind));
    for (const [file, text] of Object.entries(texts)) writeFileSync(join(folder, file), text);
  };
  const { control, clientEnv } = world;
  const { requester } = clientEnv;
  return {
    world,
    cluster: {
      control,
      requester,
      addresses: {},
      provenance: {},
      unexpectedExits: () =>
        world.unexpectedExits().map((exit) => ({ ...exit, lastLines: [exit.reason] })),
      pids: () => new Map(),
      collect,
      clockErrorNs: () => 0,
      keep: async () => [],
      down,
    },
  };
}

t.test("a simulated cluster satisfies the contract of Control", (t) => {
  const { cluster, world } = boot();
  const { wallMs } = world.clientEnv.clock;
  return controlContract(t, { oneWay: "frames", wallMs }, async () => cluster);
});
