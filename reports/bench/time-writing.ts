import { spawn } from "node:child_process";
import { stat } from "node:fs/promises";
import { join } from "node:path";
import { projectRoot } from "../html/project-root.ts";

const launcher = join(projectRoot(), "cluster", "cli", "whitewater.mjs");
/** Makes the process report its own resource usage when it exits. */
const tellCpu =
  "data:text/javascript,process.on('exit',()=>process.stderr.write('CPU '+JSON.stringify(process.cpuUsage())+'\\n'))";

export type Writing = {
  /** Wall time of the whole process, including startup. */
  readonly seconds: number;
  /** User and system time of all threads. */
  readonly cpuSeconds: number;
  readonly bytes: number;
};

/** Rebuilds the CLI if it is stale, so that no measurement includes the build. */
export async function buildCommand(): Promise<void> {
  await run([launcher, "--help"]);
}

/** Times `whitewater report RUN_DIR`. Throws with the command's output if it fails. */
export async function timeWriting(runDir: string): Promise<Writing> {
  const startMs = performance.now();
  const said = await run(["--import", tellCpu, launcher, "report", runDir]);
  const seconds = (performance.now() - startMs) / 1000;
  const { user, system } = JSON.parse(/^CPU (.*)$/m.exec(said)?.[1] ?? "{}");
  const { size } = await stat(join(runDir, "report.html"));
  return { seconds, cpuSeconds: (user + system) / 1e6, bytes: size };
}

/** Returns the command's stderr. */
function run(args: readonly string[]): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] });
    let said = "";
    child.stderr.on("data", (chunk) => {
      said += String(chunk);
    });
    child.on("error", reject);
    child.on("close", (code) => {
      if (code === 0) resolve(said);
      else reject(new Error(`node ${args.join(" ")} exited with code ${code}: ${said}`));
    });
  });
}
