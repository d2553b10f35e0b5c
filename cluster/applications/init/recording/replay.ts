// Sends the requests of a plan to the running application, and compares each response with the recorded one.

import { parseJsonOr } from "porcupine-ts/internal";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import type { Values } from "../../../systems/clients/http-messages.ts";
import { secretsUsedIn, secretValue } from "../../../systems/system-secrets.ts";
import { evaluate, type LiveClient, type Response } from "../learn/live-client.ts";
import { member } from "../quote.ts";
import type { Step } from "../steps.ts";
import type { Plan } from "./infer-from-recording.ts";
import type { Repeat } from "./plan-journeys.ts";

export type Difference = {
  /** Absent for the sign-up and the login. */
  readonly repeat?: Repeat;
  readonly problem: string;
  readonly response?: string;
  /** Whether the application may still be starting. */
  readonly isTransient?: boolean;
};

/** One pass of one user. Returns the first difference. */
export async function replay(
  { script, login }: Pick<Plan, "script" | "login">,
  client: LiveClient,
): Promise<Difference | undefined> {
  const results: Record<string, unknown> = {};
  for (const repeat of script) {
    const [missing] = missingSecrets(repeat.request);
    if (missing) return { repeat, problem: `${missing} is not set` };
    const { name, args, value, eventually: _, ...request } = repeat.request as Step;
    const values = { ...results, value: mapValues({ ...args }, client.uniqueValue) };
    const response = await client.send(request, values);
    const isTransient = [0, 502, 503, 504].includes(response.status) && !response.isRefused;
    if (response.isRefused) return { problem: response.summary };
    const seen: Values = { ...values, ...response };
    const holds = (template: string) => evaluate(template.slice(2, -1), seen);
    const result = value === undefined ? values.value : holds(value);
    const [lacking] = Object.entries(result ?? { any: null }).find(([, one]) => one == null) ?? [];
    const problem =
      compare(repeat, response) ||
      (request.ok && !holds(request.ok) && "`ok` is not true") ||
      (login.errorIf && holds(login.errorIf) && "`errorIf` matches") ||
      (lacking && "its `value` lacks a field");
    if (problem) return { repeat, problem: `${problem}`, response: response.summary, isTransient };
    if (name) results[name] = result;
  }
  return undefined;
}

export function missingSecrets(templates: unknown): string[] {
  return [...new Set(secretsUsedIn(JSON.stringify(templates)))].filter(
    (name) => !secretValue(name),
  );
}

function compare({ exchange }: Repeat, { status, body }: Response): string | undefined {
  // A run has no cache, and a read follows its redirect.
  const isIndirect = exchange.method === "GET" && exchange.status >= 300 && status === 200;
  if (isIndirect) return undefined;
  if (status !== exchange.status) return `the recording has status ${exchange.status}`;
  const recorded = parseJsonOr(exchange.text, null);
  const path = typeof recorded === "object" ? findMissing(recorded, body) : undefined;
  return path && `${member("body", path)} is missing or has another type`;
}

/** The first part of a recorded value that the other lacks. Any item of a list will do, and a key such as an id may differ. */
function findMissing(recorded: unknown, got: unknown, depth = 0): (string | number)[] | undefined {
  if (recorded === null || depth > 20) return undefined;
  if (typeof got !== typeof recorded || got === null) return [];
  if (typeof recorded !== "object") return undefined;
  if (Array.isArray(recorded)) {
    if (!Array.isArray(got)) return [];
    const paths = got.map((item) => findMissing(recorded[0] ?? null, item, depth + 1));
    return recorded.length === 0 || paths.includes(undefined)
      ? undefined
      : [0, ...(paths[0] ?? [])];
  }
  for (const [key, inner] of Object.entries(recorded)) {
    const isField = /^[a-z_]+$/i.test(key);
    const path = isField && findMissing(inner, Object(got)[key], depth + 1);
    if (path) return [key, ...path];
  }
  return undefined;
}
