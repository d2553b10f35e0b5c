// Compiling a schema takes far longer than validating a value, and a file uses few of the keys that its schema allows. So each
// key and each branch is compiled when a value first reaches it, and only once in a process.
import { Ajv, type ErrorObject, type SchemaValidateFunction, type ValidateFunction } from "ajv";
import { mapValues } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { KeySchemas, Schema } from "./schema.ts";

const bySchema = new WeakMap<Schema, ValidateFunction>();
/** Callers build equal schemas again and again. */
const byJson = new Map<string, ValidateFunction>();

/** Returns a part of a schema. It is a function, because Ajv would search an object for ids. */
type Deferred = (root: Schema) => Schema;

/** Ajv overwrites the `data` of a keyword's errors, so they travel inside one error. */
const validateDeferred: SchemaValidateFunction = function (this: Schema, part: Deferred, value) {
  const errors = schemaErrors(value, part(this), this);
  validateDeferred.errors = [{ keyword: "deferred", params: { errors } }];
  return errors.length === 0;
};

const ajv = new Ajv({
  allErrors: true,
  verbose: true,
  discriminator: true,
  strict: false,
  passContext: true,
  // Our schemas are tested. Validating and optimizing them would take longer than their use.
  meta: false,
  validateSchema: false,
  code: { optimize: false },
  keywords: [{ keyword: "deferred", validate: validateDeferred }],
});

/** Returns all of Ajv's errors for a value. References point into `root`. */
export function schemaErrors(value: unknown, schema: Schema, root: Schema = schema): ErrorObject[] {
  const validate = bySchema.getOrInsertComputed(schema, compile);
  validate.call(root, value);
  return (validate.errors ?? []).flatMap((error) => {
    if (error.keyword !== "deferred") return [error];
    const inner: ErrorObject[] = error.params["errors"];
    return inner.map((each) => ({ ...each, instancePath: error.instancePath + each.instancePath }));
  });
}

function compile(schema: Schema): ValidateFunction {
  const { definitions: _, ...own } = schema;
  return byJson.getOrInsertComputed(JSON.stringify(own), () =>
    ajv.compile(deferParts(own) as Schema),
  );
}

function resolve(reference: string, root: Schema): Schema {
  const [, ...steps] = reference.split("/");
  return steps.reduce((schema, step) => schema[step] as Schema, root);
}

function deferParts(schema: unknown): unknown {
  if (Array.isArray(schema)) return schema.map(deferParts);
  if (typeof schema !== "object" || schema === null) return schema;
  const { $ref, ...others } = schema as Schema;
  if ($ref !== undefined)
    return { ...others, deferred: (root: Schema) => resolve(String($ref), root) };
  const tag = (schema as { discriminator?: { propertyName: string } }).discriminator?.propertyName;
  return mapValues(schema as Schema, (inner, keyword) => {
    if (keyword === "properties") return mapValues(inner as KeySchemas, deferKey);
    if (keyword !== "oneOf" || tag === undefined) return deferParts(inner);
    return (inner as Schema[]).map((branch) => deferBranch(branch, tag));
  });
}

/** The message for a missing key uses its title, or its whole schema if it has none. */
function deferKey(schema: Schema): unknown {
  const { title } = schema;
  return title === undefined ? deferParts(schema) : { title, deferred: () => schema };
}

/** A branch keeps the tag that selects it. */
function deferBranch(branch: Schema, tag: string): unknown {
  return {
    properties: { [tag]: (branch["properties"] as KeySchemas)[tag] },
    deferred: () => branch,
  };
}
