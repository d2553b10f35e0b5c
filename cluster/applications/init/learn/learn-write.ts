// For `init system --learn`: finds a body that the running application accepts, and a read that can be its `eventually` check. A
// variant is one shape of the body, and is marked if its focus field gets a unique string. An "own" object is one that the
// journey creates.
import type { Values } from "../../../systems/clients/http-messages.ts";
import { labelOf, nounOf } from "../openapi/endpoints.ts";
import { plainName } from "../openapi/schema.ts";
import {
  type BodyField,
  buildAttempt,
  fieldsNamedIn,
  type Variant,
  variantsOf,
} from "./attempts.ts";
import type { Target } from "./bind-path.ts";
import { confirm, holds, runSteps, sendWrite, withArguments, withSources } from "./confirm.ts";
import { checkOfMarks, checksOfChanges, marksIn, withReturned } from "./find-checks.ts";
import { type Application, idsOf, learnFind, locate, nearbyReads } from "./find-reads.ts";
import { type Attempt, type Check, isOwn, sourcesIn, type Write } from "./learned-write.ts";
import { evaluate, type Response } from "./live-client.ts";
import { addsItem, sparesShared } from "./may-send.ts";

/** Why a write is left out. */
export type Failure = {
  readonly reason: keyof typeof reasons;
  readonly detail?: string;
  /** An action on the journey's own object that succeeded. `explore` can use it without a check. */
  readonly action?: Write;
};

export const reasons = {
  orphan: "The object in the path was neither created nor found",
  shared: "Not sent, because it could change what all clients share",
  bulk: "Not sent, because it could overwrite the data in your store. To send it, name it in --paths",
  rejected: "Rejected",
  explored: "Only in a journey for `explore`, because no read checks it",
  unchecked: "Succeeded, but no read checks it",
} as const;

/** A write that the application has acknowledged, with the earlier responses of the nearby reads. */
type Acknowledged = {
  readonly attempt: Attempt;
  readonly values: Values;
  readonly before: readonly Response[];
};

const repairsMax = 4;
const checksMax = 3;
const verbs: Record<string, string> = { PUT: "replace", PATCH: "update", DELETE: "delete" };

/** Tries the requests for one write, until a read shows the effect of one. */
export class WriteLearner {
  readonly #application: Application;
  readonly #target: Target;
  /** By request, because many variants are equal. */
  readonly #responses = new Map<string, Response>();
  /** Objects that no write has changed yet. */
  #fresh: Values = {};
  #failure: Failure | undefined;
  #acknowledged: Attempt | undefined;

  constructor(application: Application, target: Target) {
    // In the body of any other write, an existing object could be what the write changes.
    const mayRefer =
      addsItem(application, target) ||
      (target.ids.some(isOwn) && target.endpoint.method !== "DELETE");
    const kind = plainName(nounOf(target.endpoint));
    const learned = application.learned.filter(
      ({ variable, noun }) => isOwn(variable) || (mayRefer && plainName(noun) !== kind),
    );
    const label = labelOf(target.endpoint);
    const supplied = mayRefer ? application.supplied : { [label]: application.supplied[label] };
    this.#application = { ...application, learned, supplied };
    this.#target = target;
  }

  /** Changes when a new attempt could have another outcome. */
  get inputs(): string {
    const [variant] = variantsOf(this.#target, this.#application.supplied);
    const { needs } = variant ? this.#build(variant, variant.fields) : this.#target;
    return [this.#target, ...needs].map(({ variable }) => variable).join();
  }

  async learn(): Promise<Write | Failure> {
    for (const variant of variantsOf(this.#target, this.#application.supplied)) {
      const sent = await this.#sendWithRepairs(variant);
      this.#acknowledged ??= sent?.attempt;
      const write = sent && (await this.#findCheck(sent, variant));
      if (write) return write;
      // No other body would help.
      if ([...this.#responses.values()].some(({ status }) => [0, 401, 405, 501].includes(status)))
        break;
    }
    const action = this.#asAction();
    return { ...(this.#failure ?? { reason: "shared" }), ...(action && { action }) };
  }

  #asAction(): Write | undefined {
    const [attempt, { endpoint, ids }] = [this.#acknowledged, this.#target];
    const owner = attempt?.needs.findLast(({ variable }) => isOwn(variable));
    if (!attempt || !owner || endpoint.shape.endsWith("{}") || !ids.every(isOwn)) return undefined;
    const { lookup, expect } = owner;
    const names = { verb: verbs[endpoint.method] ?? "post", noun: nounOf(endpoint) };
    return { ...attempt, ...names, lookup, expect, by: "state", places: new Map() };
  }

  /** Adds the fields that each rejection names. If that cannot repair a list, empties it. Otherwise adds the references to other objects, and then all fields. */
  async #sendWithRepairs(variant: Variant): Promise<Acknowledged | undefined> {
    const outer = variant.fields.filter(({ parent }) => parent === undefined);
    const keys = outer.filter(
      (one) => this.#build(variant, [one]).needs.length > this.#build(variant, []).needs.length,
    );
    const texts = outer.filter(({ schema, isList }) => schema.type === "string" && !isList);
    const added: BodyField[] = [];
    if (!sparesShared(this.#application, this.#target, this.#build(variant, [])))
      added.push(...keys);
    for (let repairs = 0; repairs <= repairsMax; repairs++) {
      const attempt = this.#build(variant, added);
      if (!sparesShared(this.#application, this.#target, attempt)) break;
      const outcome = await this.#send(attempt, variant);
      if ("attempt" in outcome) return outcome;
      if (outcome.isOk) break;
      const isNew = (one: BodyField) =>
        one !== variant.focus &&
        !one.isRequired &&
        !added.some(({ path }) => `${path}` === `${one.path}`);
      const named = fieldsNamedIn(outcome.body, variant);
      const emptied = added.some((one) => "value" in one) ? [] : emptyFields(outer, named);
      // The user needs the first rejection that could not be repaired.
      if ((!named.some(isNew) && !emptied[0]) || repairs === repairsMax)
        this.#failure ??= { reason: "rejected", detail: outcome.summary };
      if (outcome.status === 0) break;
      const others = [keys, texts, outer].map((some) => some.filter(isNew));
      added.push(...([named.filter(isNew), emptied, ...others].find((some) => some[0]) ?? []));
    }
    return undefined;
  }

  #build(variant: Variant, added: readonly BodyField[]): Attempt {
    return buildAttempt(this.#target, variant, added, this.#application);
  }

  async #send(planned: Attempt, { isMarked }: Variant): Promise<Acknowledged | Response> {
    const { client } = this.#application;
    const key = JSON.stringify(planned.request);
    const known = this.#responses.get(key) ?? this.#responses.get(key + isMarked);
    if (known) return known;
    const { values, failure } = await runSteps(client, planned.needs, this.#fresh);
    if (failure) return failure;
    const given = withArguments(client, planned, values);
    const before = isMarked ? [] : await this.#readNearby(planned, given);
    const response = await sendWrite(client, planned, given);
    this.#responses.set(response.isOk ? key + isMarked : key, response);
    this.#fresh = response.isOk ? {} : values;
    if (!response.isOk) return response;
    // The body of a success may hold a new credential.
    if (this.#failure?.reason !== "unchecked")
      this.#failure = { reason: "unchecked", detail: `${response.status}` };
    const attempt = withReturned(planned, given, response);
    return { attempt, values: withSources(attempt, given, response), before };
  }

  #readNearby(attempt: Attempt, values: Values): Promise<Response[]> {
    const reads = nearbyReads(this.#application, this.#target, attempt);
    return Promise.all(reads.map((read) => this.#application.client.send(read, values)));
  }

  /** With a unique string in the focus, only such a string counts. A later variant may still get a weaker check. */
  async #findCheck(sent: Acknowledged, { isMarked }: Variant): Promise<Write | undefined> {
    const { attempt, values } = sent;
    const [application, target] = [this.#application, this.#target];
    const { endpoint, owner } = target;
    const { method, shape } = endpoint;
    const isUpdate = method === "PATCH" ? attempt.needs.length > 0 : owner?.places.has(shape);
    const mayCreate = method !== "DELETE" && !isUpdate;
    const located = mayCreate ? await locate(application, target, attempt, values) : undefined;
    const ids = idsOf(target, attempt);
    const places = new Map([
      ...(mayCreate ? [[shape, ids] as const] : []),
      ...(located?.places ?? []),
    ]);
    const isNew = located?.places.size || ids.length > target.ids.length;
    const names = { verb: isNew ? "new" : (verbs[method] ?? "post"), noun: nounOf(endpoint) };
    const all = [...(located?.checks ?? []), ...(await this.#nearbyChecks(sent))];
    const weaker = isMarked ? [] : all.filter(({ by }) => by !== "value");
    const checks = [...all.filter(({ by }) => by === "value"), ...weaker];
    for (const check of checks.slice(0, checksMax)) {
      const write = await confirm(
        application.client,
        { ...attempt, ...check, ...names, places },
        values,
      );
      if (typeof write !== "string")
        return { ...write, find: await learnFind(application, target, write, values) };
      this.#failure = { reason: "unchecked", detail: write };
    }
    return undefined;
  }

  async #nearbyChecks({ attempt, values, before }: Acknowledged): Promise<Check[]> {
    const reads = nearbyReads(this.#application, this.#target, attempt);
    const after = await this.#readNearby(attempt, values);
    const ids = attempt.needs.flatMap((one) =>
      sourcesIn(attempt.request, one).map(([label]) => `${one.variable}.${label}`),
    );
    // Only strings match, because a small number could be there by chance.
    const links = new Map(ids.map((id) => [`${evaluate(id, values)}`, id]));
    const checks = reads.flatMap((lookup, at) => {
      const [earlier, later] = [before[at], after[at] as Response];
      const changes = earlier ? checksOfChanges(lookup, earlier, later, links) : [];
      return [...checkOfMarks(lookup, marksIn(later, attempt, values)), ...changes];
    });
    const { owner } = this.#target;
    if (!owner || !isOwn(owner.variable) || owner.isAmbiguous) return checks;
    const undone: Check = { lookup: owner.lookup, expect: `!(${owner.expect})`, by: "state" };
    const isUndone = holds(
      undone,
      values,
      await this.#application.client.send(owner.lookup, values),
    );
    return isUndone ? [undone, ...checks] : checks;
  }
}

/** The lists that a rejection names. The example of a free-form object may refer to their items, so it is emptied too. */
function emptyFields(outer: readonly BodyField[], named: readonly BodyField[]): BodyField[] {
  const objects = outer.filter(({ schema }) => schema.type === "object");
  const lists = objects.filter((one) => one.isList && named.includes(one));
  const open = objects.filter((one) => one.isRequired && !Object.keys(one.schema.properties)[0]);
  const all = lists.length > 0 ? [...new Set([...lists, ...open])] : [];
  return all.map((one) => ({ ...one, isList: false, value: one.isList ? [] : {} }));
}
