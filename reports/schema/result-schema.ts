import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectRoot } from "../html/project-root.ts";

export type Schema = { readonly [keyword: string]: unknown };

/** The JSON Schema (draft 7) of `result.json`. `npm run schemas` generates it from `RunResult`. */
export const resultSchema: Schema = JSON.parse(
  readFileSync(join(projectRoot(), "reports", "result.schema.json"), "utf8"),
);
