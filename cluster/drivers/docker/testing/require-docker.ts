import { spawnSync } from "node:child_process";
import { unavailable } from "../engine/engine.ts";

/**
 * Options for a tap test that needs Docker. The test is skipped, with the reason, if Docker is not available. If
 * `WHITEWATER_REQUIRE_DOCKER` is 1, this throws instead, so that no test is skipped unnoticed.
 */
export async function requireDocker(): Promise<{ readonly skip?: string }> {
  const reason = await unavailable();
  if (reason === null) return {};
  if (process.env["WHITEWATER_REQUIRE_DOCKER"] === "1") {
    throw new Error(`WHITEWATER_REQUIRE_DOCKER is 1, but ${reason}`);
  }
  return { skip: reason };
}

/** The same for a test that also needs these programs. */
export async function requireDockerAnd(...programs: string[]): ReturnType<typeof requireDocker> {
  const missing = programs.find((program) => spawnSync(program, ["--version"]).error);
  return missing === undefined ? requireDocker() : { skip: `${missing} is not installed` };
}
