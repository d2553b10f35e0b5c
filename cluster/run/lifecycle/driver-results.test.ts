import t from "tap";
import { readResult, writeResult } from "../../../reports/store/run-folder.ts";
import { syntheticRun } from "../../../reports/testing/synthetic-run.ts";
import type { DriverName } from "../../interfaces/control.ts";

/** The compiler requires an entry for every driver. */
const drivers: Record<DriverName, true> = {
  docker: true,
  process: true,
  sim: true,
  running: true,
  kubernetes: true,
};

t.test("the result of every driver can be written and read again", async (t) => {
  const folder = t.testdir({});
  const { result } = syntheticRun({ verdict: "valid", operations: 20 });
  for (const driver of Object.keys(drivers) as DriverName[]) {
    await writeResult(folder, { ...result, driver });
    t.equal((await readResult(folder)).driver, driver);
  }
});
