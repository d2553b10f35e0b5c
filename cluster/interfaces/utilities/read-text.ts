import { readFileSync } from "node:fs";
import { decodeText, messageOf } from "porcupine-ts/internal";
import { InputError } from "../errors.ts";

export function readText(path: string): string {
  try {
    return decodeText(readFileSync(path));
  } catch (error) {
    throw new InputError(`cannot read ${path}: ${messageOf(error)}`, { cause: error });
  }
}
