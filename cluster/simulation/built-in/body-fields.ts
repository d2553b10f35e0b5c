import type { Json } from "../../interfaces/node-env.ts";

export type Fields = { readonly [name: string]: Json | undefined };

/** Returns the fields of a request or response body, or no fields if the body is not an object. */
export function fieldsOf(body: Json | undefined): Fields {
  const isObject = typeof body === "object" && body !== null && !Array.isArray(body);
  return isObject ? (body as Fields) : {};
}

/** Validates a version, an epoch or a sequence number. */
export function isCount(value: Json | undefined): value is number {
  return Number.isSafeInteger(value) && Number(value) >= 0;
}
