import t from "tap";
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { createRng } from "../../../../cluster/interfaces/utilities/rng.ts";
import { drawBootLoad } from "./draw-boot-load.ts";

const shape = { nodes: ["n1", "n2", "n3"] } as unknown as Shape;
const txn = { f: "txn", weight: 1, length: "1..4" };

/** The different values of a key in 100 boots. */
function valuesOf(key: string, own: object, given = {}): Set<string> {
  const workload = { model: "any", fitRate: true, operations: [txn], ...own };
  const draw = (seed: number) => drawBootLoad(workload, shape, given, createRng(seed))[key];
  return new Set(Array.from({ length: 100 }, (_, seed) => JSON.stringify(draw(seed))));
}

t.test("boots differ in their clients, their share of reads and their transactions", async (t) => {
  const weights = (read: number, write: number) => [
    { f: "read", weight: read },
    { f: "write", weight: write },
  ];
  const mixes = [weights(1, 1), weights(3, 1), weights(1, 3)].map((one) => JSON.stringify(one));

  t.same(valuesOf("clients", {}), new Set(["6", "10", "20"]));
  t.same(valuesOf("operations", { operations: weights(1, 1) }), new Set(mixes));
  t.equal(valuesOf("operations", {}).size, 9);
  const long = { ...txn, length: "4..8" };
  t.ok(valuesOf("operations", {}).has(JSON.stringify([long, { ...long, shape: "read" }])));
});

t.test("each boot has a light or a heavy rate, and no more clients for it", async (t) => {
  t.same(valuesOf("rate", {}), new Set(['"100/s"', '"500/s"']));
  t.same(valuesOf("clientsMax", {}, { clients: 4 }), new Set(["4"]));
  t.same(valuesOf("rate", { rate: "300/s" }), new Set(['"300/s"']));
  t.same(valuesOf("clientsMax", {}, { rate: "2000/s" }), new Set([undefined]));
});

t.test("some boots pause all the time, if the clients can pause", async (t) => {
  t.same(valuesOf("pauses", { pauses: "30%" }), new Set(['"30%"', '"100%"']));
  t.same(valuesOf("pauses", {}), new Set([undefined]));
});

t.test("a fixed rate or a limit of clients is respected", async (t) => {
  t.equal(valuesOf("operations", { fitRate: undefined }).size, 1);
  t.same(valuesOf("clients", {}, { clientsMax: 10 }), new Set([undefined]));
});

t.test("a search's own check of performance gets no patient clients", async (t) => {
  const patientsWith = (checker: string) =>
    valuesOf("patientClients", { patientClients: 3 }, { check: [{ checker }] });

  t.same(patientsWith("stats"), new Set(["3"]));
  t.same(patientsWith("service"), new Set([undefined]));
});
