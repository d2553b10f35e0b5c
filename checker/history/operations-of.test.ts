import t from "tap";
import type { Op } from "./history.ts";
import { operationsOf } from "./operations-of.ts";

t.test("any number of error messages fits, and an observation keeps its name", async (t) => {
  const timeouts = Array.from({ length: 400 }, (_, at) => ["info", `request ${at} timed out`]);
  const ops = [...timeouts, ["fail", "ErrVersion"]].flatMap(([type, error], process) => [
    { index: 2 * process, time: 0, process, type: "invoke", f: "put", value: process },
    { index: 2 * process + 1, time: 0, process, type, f: "put", error },
  ]);

  const { count, errors, error } = operationsOf(ops as Op[]);

  t.equal(count, 401);
  t.equal(errors[error[400] as number], "ErrVersion");
});
