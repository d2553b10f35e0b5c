import { spawnSync } from "node:child_process";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { projectRoot } from "../html/project-root.ts";

const launcher = join(projectRoot(), "cluster", "cli", "whitewater.mjs");
/** Makes the process report its own resource usage when it exits. */
const reportCpu =
  "data:text/javascript,process.on('exit',()=>process.stderr.write('CPU '+JSON.stringify(process.cpuUsage())+'\\n'))";

export type Writing = {
  /** Wall time of the whole process, including startup. */
  readonly seconds: number;
  /** User and system time of all threads. */
  readonly cpuSeconds: number;
  readonly bytes: number;
};

/** Rebuilds the CLI if it is stale, so that no measurement includes the build. */
export function buildCommand(): void {
  run([launcher, "--help"]);
}

/** Times `whitewater report RUN_DIR`. Throws with the command's output if it fails. */
export async function timeWriting(runDir: string): Promise<Writing> {
  const startMs = performance.now();
  const stderr = run(["--import", reportCpu, launcher, "report", runDir]);
  const seconds = (performance.now() - startMs) / 1000;
  const { user, system } = JSON.parse(/^CPU (.*)$/m.exec(stderr)?.[1] ?? "{}");
  const { size } = await stat(join(runDir, "report.html"));
  return { seconds, cpuSeconds: (user + system) / 1e6, bytes: size };
}

/** Returns the command's stderr. */
function run(args: readonly string[]): string {
  const { error, status, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  if (error !== undefined) throw error;
  if (status !== 0) throw new Error(`node ${args.join(" ")} exited with code ${status}: ${stderr}`);
  return stderr;
}
