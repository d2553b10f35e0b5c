// For `init system --learn`: tests a guessed `eventually` check against the running application before it goes into the file. A
// source is a value that a write sends or returns. `by` says what shows the write: its unique value, its id, or only a state.
import { setTimeout as sleep } from "node:timers/promises";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import type { Values } from "../../../systems/clients/http-messages.ts";
import { type Attempt, type Check, isOwn, sourcesIn, type Write } from "./learned-write.ts";
import { evaluate, type LiveClient, type Response } from "./live-client.ts";

/** The variables of one pass through a journey, and the response that ended it early. */
export type Pass = { readonly values: Values; readonly failure?: Response };

/** Status 202 promises an effect only for later. */
const backgroundMs = 500;

/** Adds the values of a write's sources. */
export function withSources(
  { variable, sources }: Attempt,
  values: Values,
  response?: Response,
): Values {
  return {
    ...values,
    [variable]: mapValues(sources, ({ expression }) =>
      evaluate(expression, { ...values, ...response }),
    ),
  };
}

export function withArguments(client: LiveClient, write: Attempt, values: Values): Values {
  return withSources(write, { ...values, value: mapValues(write.args, client.uniqueValue) });
}

export async function sendWrite(
  client: LiveClient,
  write: Attempt,
  values: Values,
): Promise<Response> {
  const response = await client.send(write.request, values);
  if (response.status === 202) await sleep(backgroundMs);
  return response;
}

/** Sends the steps that `earlier` does not have yet. */
export async function runSteps(
  client: LiveClient,
  steps: readonly Attempt[],
  earlier: Values = {},
): Promise<Pass> {
  let values = earlier;
  for (const step of steps.filter(({ variable }) => !(variable in earlier))) {
    const given = withArguments(client, step, values);
    const response = await sendWrite(client, step, given);
    if (!response.isOk) return { values, failure: response };
    values = withSources(step, given, response);
  }
  return { values };
}

/** Undefined if a run could not decide. */
export function holds({ expect }: Check, values: Values, response: Response): unknown {
  return response.isConclusive ? evaluate(expect, { ...values, ...response }) : undefined;
}

/** Repeats a journey, whose check must turn from false to true. Returns the write, or why it is unfit. `first` is an earlier pass. */
export async function confirm(
  client: LiveClient,
  write: Write,
  first: Values,
): Promise<Write | string> {
  const { values: earlier, failure } = await runSteps(client, write.needs);
  if (failure) return `an earlier step got ${failure.summary}`;
  const given = withArguments(client, write, earlier);
  const needsResult = sourcesIn(write.lookup, write).some(([, { isReturned }]) => isReturned);
  const before = needsResult ? undefined : await client.send(write.lookup, given);
  if (before && holds(write, given, before) !== false)
    return "the check does not fail without the write";
  const response = await sendWrite(client, write, given);
  if (!response.isOk) return `a second request got ${response.summary}`;
  const values = withSources(write, given, response);
  const after = await client.send(write.lookup, values);
  if (holds(write, values, after) !== true) return "the check fails for a second request";
  // A list that grows with the load may be paged or capped.
  if (write.by !== "state" && holds(write, first, after))
    return "only a list that all requests share shows it";
  // An id that two calls share belongs to neither, so later steps must not write to it.
  const differs = (id: string) => evaluate(id, first) !== evaluate(id, values);
  const places = new Map([...write.places].filter(([, ids]) => ids.some(differs)));
  return {
    ...write,
    expect: wholeExpectation(write, values, after),
    places,
    needsAbsent: before && before.status !== 404,
  };
}

/** A run expects only the last write of an object to show, so its check must also cover what it leaves unchanged. */
function wholeExpectation(
  { needs, request, lookup, expect }: Write,
  values: Values,
  after: Response,
): string {
  const isDeletion = request.http === lookup.http.replace("GET", "DELETE");
  // An application may empty its trash at any time.
  if (isDeletion)
    return after.isOk
      ? `status === 404 || status === 410 || ${expect}`
      : `status >= 400 && ${expect}`;
  const kept = needs.filter(
    (one) => one.by === "value" && one.lookup.http === lookup.http && holds(one, values, after),
  );
  return [expect, ...kept.map((one) => one.expect)].join(" && ");
}

/** Runs all journeys, and only then their checks, as a run does. Returns the writes that fail, each with the reason. */
export async function confirmTogether(
  client: LiveClient,
  writes: readonly Write[],
): Promise<Map<Write, string>> {
  const failed = new Map<Write, string>();
  const passes: [write: Write, values: Values, wasSent: boolean][] = [];
  const existing = new Map<Write, unknown>();
  for (const read of new Set(writes.flatMap(({ needs }) => needs)))
    if (!isOwn(read.variable)) existing.set(read, await stateOf(client, read));
  // Background work could reach the same state without the write.
  for (const write of writes.filter(({ by }) => by === "state")) {
    const { values } = await runSteps(client, write.needs);
    passes.push([write, withArguments(client, write, values), false]);
  }
  // Twice, so that each write has the chance to undo each other one.
  for (const write of [...writes, ...writes]) {
    const { values, failure } = await runSteps(client, [...write.needs, write]);
    if (failure) failed.set(write, `a later request got ${failure.summary}`);
    else passes.push([write, values, true]);
  }
  for (const [write, values, wasSent] of passes) {
    if (holds(write, values, await client.send(write.lookup, values)) !== wasSent)
      failed.set(
        write,
        wasSent ? "its effect does not last" : "its effect also appears without it",
      );
  }
  // A journey could otherwise take an object that another journey deletes.
  for (const [read, state] of existing)
    if (state !== (await stateOf(client, read))) failed.set(read, "the journeys change its list");
  return failed;
}

async function stateOf(client: LiveClient, read: Write): Promise<unknown> {
  const { values } = await runSteps(client, [...read.needs, read]);
  return holds(read, values, await client.send(read.lookup, values));
}
