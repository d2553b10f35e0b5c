import type { ErrorObject } from "ajv";
import { type Diagnostic, didYouMean, expectedGot, type Path, unexpected } from "./diagnostic.ts";
import type { Schema } from "./schema.ts";
import { schemaErrors } from "./schema-errors.ts";
import { colonAdvice, isMapping, listIn } from "./yaml-source.ts";

/** Lists every schema violation of a value as a readable message. */
export function findSchemaProblems(value: unknown, schema: Schema): Diagnostic[] {
  return withoutBranches(schemaErrors(value, schema).map(atRepetition))
    .filter(({ keyword, params }) => keyword !== "if" && !isMissingTag(keyword, params))
    .map((error) => describeError(error, parsePointer(error.instancePath)));
}

/** Moves the error for a repeated entry from the list to that entry, where it also survives `withoutBranches`. */
function atRepetition(error: ErrorObject): ErrorObject {
  if (error.keyword !== "uniqueItems") return error;
  const at = Math.max(error.params["i"], error.params["j"]);
  return { ...error, instancePath: `${error.instancePath}/${at}`, data: listIn(error.data)[at] };
}

/** The `required` error already reports this. */
function isMissingTag(keyword: string, { tagValue }: ErrorObject["params"]): boolean {
  return keyword === "discriminator" && tagValue === undefined;
}

/**
 * Keeps one error for a value that matches no branch of a choice. If a branch has errors inside the value, such as in the
 * entries of a list, the value had that branch's shape, and those errors are more useful.
 */
function withoutBranches(errors: readonly ErrorObject[]): ErrorObject[] {
  const choices = errors.filter(({ keyword }) => keyword === "anyOf" || keyword === "oneOf");
  const isInside = (error: ErrorObject, choice: ErrorObject): boolean =>
    error.instancePath.startsWith(`${choice.instancePath}/`);
  return errors.filter((error) =>
    choices.every((choice) => {
      if (error.instancePath !== choice.instancePath) return true;
      const hasInner = errors.some((other) => isInside(other, choice));
      return error === choice ? !hasInner : false;
    }),
  );
}

function describeError(error: ErrorObject, path: Path): Diagnostic {
  const parent = error.parentSchema as Schema;
  const params = error.params as Record<string, unknown>;
  switch (error.keyword) {
    case "additionalProperties": {
      const key = String(params["additionalProperty"]);
      const known = Object.keys((parent["properties"] ?? {}) as object);
      const message =
        key === "<<"
          ? "this file does not support YAML merge keys (<<): write the keys in full"
          : `unknown key ${key}: expected one of ${known.join(", ")}`;
      return { path: [...path, key], message: message + didYouMean(key, known), at: "key" };
    }
    case "required": {
      const key = String(params["missingProperty"]);
      const { [key]: schema } = (parent["properties"] ?? {}) as Record<string, Schema>;
      const expected = expectation(schema ?? { enum: branchNames(parent, key) });
      return { path, message: `missing key ${key}: expected ${expected}` };
    }
    case "discriminator": {
      const tag = String(params["tag"]);
      const names = branchNames(parent, tag);
      return unexpected([...path, tag], `one of ${names.join(", ")}`, params["tagValue"], names);
    }
    case "uniqueItems": {
      const entry = JSON.stringify(error.data);
      return { path, message: `${formatPath(path)}: ${entry} is listed twice; remove one` };
    }
    default: {
      const names = ((parent["enum"] ?? []) as unknown[]).map(String);
      const message = expectedGot(expectation(parent), error.data);
      const where = path.length === 0 ? "" : `${formatPath(path)}: `;
      // In a list, text with a colon is valid YAML for a mapping.
      const isEntry = typeof path.at(-1) === "number" && parent["type"] === "string";
      const advice = isEntry && isMapping(error.data) ? `; ${colonAdvice}` : "";
      return { path, message: where + message + advice + didYouMean(error.data, names) };
    }
  }
}

/** What a schema accepts, in a few words. */
function expectation(schema: Schema): string {
  const choice = (schema["anyOf"] ?? schema["oneOf"]) as readonly Schema[] | undefined;
  const { title, enum: names, minimum, maximum, type } = schema;
  if (typeof title === "string") return title;
  if (Array.isArray(names)) {
    return names.length === 1 ? String(names[0]) : `one of ${names.join(", ")}`;
  }
  if (choice !== undefined) return choice.map(expectation).join(", or ");
  if (type === "array") {
    return `a list in which each entry is ${expectation((schema["items"] ?? {}) as Schema)}`;
  }
  if (type === "integer" || type === "number") {
    return `${type === "integer" ? "an integer" : "a number"}${bounds(minimum, maximum)}`;
  }
  return `a value of type ${type}`;
}

function bounds(minimum: unknown, maximum: unknown): string {
  if (minimum !== undefined && maximum !== undefined) return ` from ${minimum} to ${maximum}`;
  if (minimum !== undefined) return ` of at least ${minimum}`;
  return maximum === undefined ? "" : ` of at most ${maximum}`;
}

function branchNames(parent: Schema, tag: string): string[] {
  const branches = (parent["oneOf"] ?? []) as { properties: Record<string, { const: string }> }[];
  return branches.flatMap(({ properties }) => properties[tag]?.const ?? []);
}

function formatPath([first, ...rest]: Path): string {
  return first + rest.map((step) => (typeof step === "number" ? `[${step}]` : `.${step}`)).join("");
}

/** Splits a JSON pointer into a path. List indexes become numbers. */
function parsePointer(pointer: string): Path {
  const steps = pointer.split("/").slice(1);
  return steps.map((step) =>
    /^[0-9]+$/.test(step) ? Number(step) : step.replaceAll("~1", "/").replaceAll("~0", "~"),
  );
}
