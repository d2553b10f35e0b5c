import t from "tap";
import { checkTimeoutScale } from "../interfaces/utilities/timeout-scale.ts";
import { parseTimeouts } from "./timeouts.ts";

t.test("the scale applies to default waits, but not to what a file sets or promises", async (t) => {
  process.env["WHITEWATER_TIMEOUT_SCALE"] = "2.5";
  t.same(parseTimeouts({ setup: "5s", recovery: "7s" }), {
    ...{ startMs: 150_000, restartMs: 150_000 },
    ...{ setupMs: 5000, recoveryMs: 7000, failoverMs: 30_000 },
  });
});

t.test("a wrong scale is refused, and an empty one is the default", async (t) => {
  for (const text of ["3x", "0.5", "101", "1,5"]) {
    process.env["WHITEWATER_TIMEOUT_SCALE"] = text;
    t.throws(checkTimeoutScale, { name: "InputError", message: `from 1 to 100, got "${text}"` });
  }
  process.env["WHITEWATER_TIMEOUT_SCALE"] = "";
  checkTimeoutScale();
  t.equal(parseTimeouts().startMs, 60_000);
});
