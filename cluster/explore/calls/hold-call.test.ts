import t from "tap";
import { holdPoints } from "./hold-call.ts";

function heldIn(kinds: string): number[] {
  const calls = kinds.split(" ").map((kind, occurrence) => ({ kind, occurrence, connection: 1 }));
  return holdPoints(calls as never).map(({ occurrence }) => occurrence);
}

t.same(heldIn("read read write"), [2]);
t.same(heldIn("read boundary step step write"), [2, 4]);
t.same(heldIn("read boundary read read step write"), [4, 5, 2], "it reads again, and then writes");
t.same(
  heldIn("boundary read step write"),
  [2, 3],
  "a hold before the first read is a serial order",
);
