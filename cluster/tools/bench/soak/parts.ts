import { join } from "node:path";
import { execaSync } from "execa";
import { suites } from "../../../simulation/simulator/testing/proof/proof.ts";
import { durabilityPairs } from "../track-record/durability-pairs.ts";
import { listKnownBugs } from "../track-record/known-bugs.ts";
import { checks } from "./checks.ts";
import type { Part } from "./run-parts.ts";

const script = ["node", "--import=./.ci/typescript.mjs", "--conditions=porcupine-source"];
const trackRecord = [...script, "cluster/tools/bench/track-record/main.ts"];

/** Every part, with its folder in `root`. The commands run in the project's root folder. */
export function listParts(root: string): readonly Part[] {
  const part = (name: string, ...command: string[]) => ({
    name,
    command,
    folder: join(root, name),
  });
  const tests = execaSync({ lines: true })`git ls-files -co --exclude-standard *.slow.test.*`
    .stdout;
  return [
    ...listKnownBugs("workloads/systems").map(({ name }) =>
      part(`case/${name}`, ...trackRecord, name),
    ),
    ...durabilityPairs.map(({ name }) =>
      part(`case/${name}`, ...trackRecord, "--durability", name),
    ),
    ...checks.map(([name]) =>
      part(name, ...script, "cluster/tools/bench/soak/check-main.ts", name, join(root, name)),
    ),
    ...tests.map((file) =>
      part(`slow/${file.split(".slow.")[0]}`, "node", ".ci/tests/run.mjs", "slow", file),
    ),
    ...suites.map((suite) => part(`proof/${suite}`, "npm", "run", "proof", "--", suite)),
    part("install", ".ci/install", "--interrupted"),
  ];
}
