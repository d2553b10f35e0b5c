import t from "tap";
import { readOps } from "../testing/read-ops.ts";
import { ForeignOps } from "./foreign-ops.ts";

t.test("a read whose result is in another field is rejected", async (t) => {
  const call = { process: 0, type: "invoke", f: "read" };
  const read = (more: object) =>
    readOps([call, { ...call, type: "ok", ...more }].map((op) => JSON.stringify(op)).join("\n"));
  const message = /^line 2: expected the result of a read in "value", got .* Rename/;
  for (const more of [{ result: 3 }, { Output: "a" }, { value: null, result: 3 }]) {
    t.throws(() => read(more), { message });
    t.throws(() => new ForeignOps().take({ ...call, type: "ok", ...more }, 2), { message });
  }
  t.equal(read({ value: null, result: "ok" }).nilReads, 1);
  t.equal(read({ value: 3, result: 200 }).events[1], "0 ok read 3");
});
