import { isAbsolute, join, relative } from "node:path";
import { projectRoot } from "../html/project-root.ts";

/**
 * The default folder for runs, relative to the working directory: `reports/runs` inside the checkout, and `whitewater-runs`
 * elsewhere. Nothing is stored in an installed package, because the next install replaces it.
 */
export function runsFolder(): string {
  const runs = join(projectRoot(), "reports", "runs");
  return isInCheckout() ? relative(".", runs) || "." : "whitewater-runs";
}

/** Whether the working directory is in the checkout that contains this code. */
function isInCheckout(): boolean {
  const below = relative(projectRoot(), process.cwd());
  return !/^\.\.([\\/]|$)/.test(below) && !isAbsolute(below);
}

/** npx finds an enclosing checkout or an installed package. A checkout elsewhere is launched the same way as now. */
export function launcher(): string[] {
  const script = process.argv[1] ?? "";
  return isInCheckout() || !script.endsWith("whitewater.mjs")
    ? ["npx", "whitewater"]
    : ["node", script];
}

/** Starts this copy of Whitewater from any folder. Outside a project, npx would look for the name in the registry. */
export function absoluteLauncher(): string[] {
  return ["node", join(projectRoot(), "cluster", "cli", "whitewater.mjs")];
}
