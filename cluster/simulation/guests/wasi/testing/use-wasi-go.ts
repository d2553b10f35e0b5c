import { spawnSync } from "node:child_process";
import { delimiter } from "node:path";

/**
 * Returns the options for a tap test that builds for WASI, which is skipped without Go 1.21. If `WHITEWATER_WASI_GO` names a
 * folder, the Go in it is used, and the test is never skipped.
 */
export function useWasiGo(): { readonly skip?: string } {
  const folder = process.env["WHITEWATER_WASI_GO"];
  if (folder) {
    process.env["PATH"] = `${folder}${delimiter}${process.env["PATH"]}`;
    return {};
  }
  const minor = /go1\.(\d+)/.exec(String(spawnSync("go", ["version"]).stdout))?.[1];
  return Number(minor) >= 21 ? {} : { skip: "Go 1.21 or later is not installed" };
}
