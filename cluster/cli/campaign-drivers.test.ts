import t from "tap";
import { jobsMax } from "./campaign-drivers.ts";

t.test("a large machine gets no more jobs than Docker has networks", async (t) => {
  t.same(
    [2, 64].map((cores) => jobsMax({ cores } as never)),
    [8, 20],
  );
});
