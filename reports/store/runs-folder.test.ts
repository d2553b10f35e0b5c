import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { projectRoot } from "../html/project-root.ts";
import { runsFolder } from "./runs-folder.ts";

t.test("runs go below the working directory, or to reports/runs inside the checkout", async (t) => {
  const start = process.cwd();
  t.teardown(() => process.chdir(start));
  const from = (folder: string): string => {
    process.chdir(folder);
    return runsFolder();
  };

  t.equal(from(projectRoot()), join("reports", "runs"));
  t.equal(from(join(projectRoot(), "workloads")), join("..", "reports", "runs"));
  t.equal(from(join(projectRoot(), "..")), "whitewater-runs");
  t.equal(from(tmpdir()), "whitewater-runs");
});
