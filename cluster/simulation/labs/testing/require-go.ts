import { spawnSync } from "node:child_process";

/** Options for a tap test that builds with Go. The test is skipped without Go, unless Docker is required too. */
export const requireGo: { readonly skip?: string } =
  process.env["WHITEWATER_REQUIRE_DOCKER"] !== "1" &&
  spawnSync("go", ["version"]).error !== undefined
    ? { skip: "Go is not installed" }
    : {};
