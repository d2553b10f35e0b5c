import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";

// https://github.com/dequelabs/axe-core

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** A page's serious and critical violations, one line each with the rule, the location and the fix. `rules` limits the scan. */
export async function findings(page: Page, rules?: readonly string[]): Promise<string[]> {
  if (!(await page.evaluate("'axe' in window"))) await page.evaluate(axe);
  // Describing the elements that pass would take most of the time.
  const options = JSON.stringify({ resultTypes: ["violations"], runOnly: rules });
  const scan = `axe.run(${options}).then(({ violations }) => violations)`;
  const violations = (await page.evaluate(scan)) as {
    readonly id: string;
    readonly impact: string;
    readonly nodes: readonly { readonly target: unknown; readonly failureSummary: string }[];
  }[];
  return violations
    .filter(({ impact }) => impact === "serious" || impact === "critical")
    .flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => `${id} at ${target}: ${failureSummary}`),
    );
}
