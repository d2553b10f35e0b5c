import t from "tap";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { type NumberedCall, numbered, Observations } from "./profile.ts";

function renamedIn(...observations: string[][]): string | undefined {
  const all = new Observations<NumberedCall>();
  const callOf = (name: string) =>
    ({
      caller: "api",
      callee: "redis",
      name,
      kind: name.startsWith("GET") ? "read" : "write",
    }) as SeenCall;
  for (const names of observations) all.add(numbered(names.map(callOf)), 1);
  return all.renamedWrite()?.name;
}

t.test("a write with another id in each observation is recognized", async (t) => {
  t.equal(renamedIn(["HSET doc:abc"], ["HSET doc:xyz"]), "HSET doc:abc");
  t.equal(renamedIn(["PUT /users/ann/name"], ["PUT /users/bob/name"]), "PUT /users/ann/name");
});

t.test("recurring writes, reads and the writes of a first call are not", async (t) => {
  t.notOk(renamedIn(["HSET doc:{id}"], ["HSET doc:{id}"]));
  t.notOk(renamedIn(["GET doc:abc"], ["GET doc:xyz"]));
  t.notOk(renamedIn(["SET conf:size", "SET conf:name"], []));
  t.notOk(renamedIn(["INSERT users"], ["INSERT logs"]));
});
