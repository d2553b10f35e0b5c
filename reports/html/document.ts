import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pageFrame } from "./page-frame.ts";
import { projectRoot } from "./project-root.ts";

/** A single-file page without scripts. `body` is already escaped HTML, and `styles` are files in `page/`. */
export function renderDocument(options: {
  readonly title: string;
  readonly styles: readonly string[];
  readonly body: string;
}): string {
  const folder = join(projectRoot(), "reports", "page");
  const styles = options.styles.map((file) => readFileSync(join(folder, file), "utf8"));
  return pageFrame({ title: options.title, styles: styles.join("\n"), body: options.body });
}
