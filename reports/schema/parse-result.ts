import { Ajv } from "ajv";
import type { RunResult } from "../result.ts";
import { resultSchema } from "./result-schema.ts";

const ajv = new Ajv({
  allowUnionTypes: true,
  // The schema is built in and tested. Validating and optimizing it would take longer than using it.
  meta: false,
  validateSchema: false,
  code: { optimize: false },
});

/** Returns the value if it is a `result.json` of this version, or null. */
export function parseResult(value: unknown): RunResult | null {
  return schemaError(value) === null ? (value as RunResult) : null;
}

/** Describes where a value differs from this version's result format and what is expected. Null if it is valid. */
export function schemaError(value: unknown): string | null {
  // Ajv caches the compiled schema.
  if (!ajv.validate(resultSchema, value))
    return ajv.errorsText(ajv.errors, { dataVar: "result.json" });
  const isDate = !Number.isNaN(Date.parse((value as RunResult).startedAt));
  return isDate ? null : "result.json/startedAt must be a date";
}
