import { join } from "node:path";
import t from "tap";
import { readResult } from "../../reports/store/run-folder.ts";
import { staleWorkload } from "./testing/failing-projects.ts";
import { followCommands, openDesk } from "./testing/printed-commands.ts";

// `printed-commands.slow.test.ts` has the other kinds of runs.

t.test("the commands of a simulated failure and of its shrunk run work", async (t) => {
  const desk = openDesk(t, { "my puts.yaml": staleWorkload });
  // The folder has the name of a built-in workload.
  const first = "whitewater run 'my puts.yaml' --driver sim --bug M28 --seed 1 --out quickstart";
  const { printed } = await desk.sh(first);

  const limits = { shrink: "--budget 1ms", repro: null, bundle: null };
  // A second shrink, and the command in the shrunk file, are left to the slow tests.
  const only = /^(?!npx|.* shrink .*shrunk)/;
  const commands = await followCommands(t, desk, printed, { finding: /stale read/, limits, only });

  t.match(commands.join("\n"), / run \.\/quickstart\n.* shrink .* run quickstart\/shrunk$/ms);
  const { repeat } = await readResult(join(desk.folder, "quickstart/shrunk"));
  t.match(repeat, / run quickstart\/shrunk$/, "the shrunk run does not name the original");
});
