import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import t from "tap";
import { capacityOf, machineCapacity } from "./machine-capacity.ts";

const gib = 2 ** 30;
const sizes = { cores: 10, freeBytes: gib / 10, totalBytes: 16 * gib };
const mac = { platform: "darwin", kernel: "24.1.0", ...sizes } as const;
const linux = { platform: "linux", kernel: "6.1.0", ...sizes } as const;
const virtualMachine = { KernelVersion: "6.10.14-linuxkit", NCPU: 4, MemTotal: 8 * gib };

t.test("capacity is measured on the machine that runs the nodes", async (t) => {
  const ofEngine = { cores: 4, freeBytes: 8 * gib, source: "engine" };
  t.same(capacityOf(mac, virtualMachine), ofEngine);
  t.same(capacityOf(linux, virtualMachine), ofEngine);
  t.same(capacityOf(mac, {}), { cores: 10, freeBytes: 16 * gib, source: "total" });
  const local = { ...virtualMachine, KernelVersion: linux.kernel };
  t.same(capacityOf(linux, local), { cores: 10, freeBytes: gib / 10, source: "free" });
});

t.test("only the Docker driver asks the engine, and it tolerates a failure", async (t) => {
  let status = 200;
  const engine = createServer((_request, response) => {
    response.writeHead(status, { connection: "close" }).end(JSON.stringify(virtualMachine));
  });
  await new Promise<void>((resolve) => engine.listen(0, "127.0.0.1", resolve));
  t.teardown(() => void engine.close());
  process.env["DOCKER_HOST"] = `tcp://127.0.0.1:${(engine.address() as AddressInfo).port}`;

  t.match(await machineCapacity({ usesDocker: true }), { source: "engine", freeBytes: 8 * gib });
  t.not((await machineCapacity({})).source, "engine");
  status = 500;
  t.not((await machineCapacity({ usesDocker: true })).source, "engine");
});
