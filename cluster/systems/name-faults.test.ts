import { join } from "node:path";
import { models } from "porcupine-ts";
import t, { type Test } from "tap";
import { fault as dns } from "../../nemesis/faults/dns.ts";
import { fault as newAddress } from "../../nemesis/faults/new-address.ts";
import { movesOf } from "../../workloads/src/search/episodes/moves.ts";
import type { Driver } from "../interfaces/control.ts";
import { whyNot } from "../run/planning/supported-faults.ts";
import { shapeOf } from "./default-workload.ts";
import { readSystem } from "./read-system.ts";
import type { SystemFile } from "./system-file.ts";
import { systemFromFile } from "./system-from-file.ts";
import { etagOperations } from "./testing/etag-store.ts";

function read(t: Test, keys: string): SystemFile {
  const text = `system: s\nimage: s\nport: 1\nmodel: versioned-kv\n${etagOperations}\n${keys}\n`;
  const file = join(t.testdir({ "system.yaml": text }), "system.yaml");
  return readSystem(file, new Map(Object.entries(models)), () => {});
}

const nameFaults = ["dns", "new-address"];

t.test("the default run and the search use only the listed faults on names", async (t) => {
  for (const listed of [[], ["dns"], ["new-address"]]) {
    const keys = listed.length > 0 ? `survives: [kill, ${listed}]` : "";
    const { table, ...search } = movesOf(shapeOf(read(t, keys)));
    for (const part of [table, search])
      t.same(
        nameFaults.filter((name) => JSON.stringify(part).includes(`"${name}"`)),
        listed,
      );
  }
});

t.test("only default limits grow by the time of a cached lookup", async (t) => {
  const { timeouts } = read(t, "survives: [dns]\ntimeouts: { failover: 5s }");
  t.has(timeouts, { recoveryMs: 60_000, drainMs: 90_000, failoverMs: 5000 });
  t.equal(read(t, "").timeouts.failoverMs, 30_000);
});

t.test("a node whose settings have its address cannot move", async (t) => {
  const driver = { capabilities: new Set(nameFaults) } as unknown as Driver;
  const why = (keys: string) =>
    whyNot(newAddress, { driver, system: systemFromFile(read(t, keys)) });
  t.equal(why("command: s ${node}"), null);
  t.match(why("command: s ${ip}"), "has fixed addresses");
  t.match(why("command: s\nsetup: ['add ${ip}']"), "has fixed addresses");
});

t.test("a DNS fault that failed none of the system's lookups proves nothing", async (t) => {
  const look = (result: string) => ({ n1: { result, isSet: result !== "resolved", failed: 3 } });
  const looks = { before: look("resolved"), during: look("nxdomain"), after: look("resolved") };
  t.match(dns.judge({ targets: ["n1"], detail: {}, effect: {} }, looks), {
    effective: null,
    missed: /no name/,
  });
});
