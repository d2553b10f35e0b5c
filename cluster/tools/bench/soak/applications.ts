import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { RunResult } from "../../../../reports/result.ts";
import { placeName } from "../../../../reports/wording/node-list.ts";
import { type Checks, check, runAndPrint } from "./requirements.ts";

/** For each bug of the example, the edges and services whose faults can trigger it. Empty if it needs no fault. */
const triggers: Readonly<Record<string, readonly string[]>> = {
  "publish-after-commit": ["api → redis", "api → postgres", "api", "redis"],
  "early-ack": ["worker → payments", "worker → postgres", "worker", "postgres"],
  "unsafe-handler": ["worker → postgres", "worker → redis", "worker"],
  "unsafe-retry": ["worker → payments"],
  "retry-after-500": ["worker → payments"],
  "lost-invalidation": ["api → redis", "api → postgres", "api", "redis"],
  "no-reconnect": ["api → redis", "worker → redis", "redis"],
  "double-checkout": [],
};

export const applicationChecks: Checks = [
  ["application/correct", checkCorrect],
  ["application/explore", checkExploration],
  ...Object.keys(triggers).map((bug): Checks[number] => [
    `application/${bug}`,
    (folder) => checkBug({ folder, bug }),
  ]),
  [
    "application/pytest",
    (folder) => checkSuite({ folder, bug: "early-ack", file: "suites/pytest" }),
  ],
  ["application/k6", (folder) => checkSuite({ folder, bug: "unsafe-retry", file: "suites/k6" })],
];

type Series = { readonly folder: string; readonly bug: string; readonly file?: string };

async function runSeeds(
  { folder, bug, file = "system" }: Series,
  count: number,
): Promise<RunResult[]> {
  // Each part has its own process.
  process.env["BUG"] = bug;
  const results = [];
  for (let seed = 1; seed <= count; seed++) {
    const out = join(folder, String(seed));
    const flags = ["--seed", String(seed), "--out", out];
    const args = ["run", `workloads/systems/tickets/${file}.yaml`, ...flags];
    await runAndPrint(`seed ${seed}`, args);
    // The command's output has no suspects.
    results.push(JSON.parse(readFileSync(join(out, "result.json"), "utf8")));
  }
  return results;
}

async function checkCorrect(folder: string): Promise<void> {
  const results = await runSeeds({ folder, bug: "none" }, 10);
  const valid = results.filter(({ verdict }) => verdict === "valid").length;
  check(`${valid} of ${results.length} runs are valid`, valid === results.length);
}

async function checkExploration(folder: string): Promise<void> {
  process.env["BUG"] = "none";
  const flags = ["--seed", "1", "--out", join(folder, "1")];
  const args = ["explore", "workloads/systems/tickets/system.yaml", ...flags];
  const { verdict } = await runAndPrint("seed 1", args);
  check("the exploration is valid", verdict === "valid");
}

async function checkBug(series: Series): Promise<void> {
  const places = triggers[series.bug] ?? [];
  const results = await runSeeds(series, 5);
  const found = results.filter(
    (result) =>
      result.verdict === "invalid" && (places.length === 0 || places.includes(suspectOf(result))),
  ).length;
  console.log(`suspects: ${results.map(suspectOf).join(", ")}`);
  check(
    `${found} of ${results.length} runs are invalid at ${places.join(" or ") || "any place"}`,
    found >= 4,
  );
}

async function checkSuite(series: Series): Promise<void> {
  for (const bug of ["none", series.bug]) {
    const [result] = await runSeeds({ ...series, bug, folder: join(series.folder, bug) }, 1);
    const expected = bug === "none" ? "valid" : "invalid";
    check(`the run with BUG=${bug} is ${expected}`, result?.verdict === expected);
  }
}

function suspectOf({ checks }: RunResult): string {
  const [suspect] = checks.flatMap(({ attribution }) => attribution?.suspect ?? []);
  return suspect === undefined ? "none" : placeName(suspect);
}
