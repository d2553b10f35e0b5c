// A description does not state the effect of an action, so no check can follow it. `explore` needs only the reads of its object.
// An action is a write other than a creation, an update or a deletion, such as `POST /carts/{id}/checkout`.

import { embed, identifier, member, urlText } from "../quote.ts";
import {
  freeName,
  type PlannedJourney,
  type Request,
  type Step,
  withRequestKey,
} from "../steps.ts";
import { creationVerb, globalState, oftenUnique, referredNoun } from "../words.ts";
import { buildRequest, type RequestValues } from "./build-request.ts";
import { type Endpoint, nounOf } from "./endpoints.ts";
import type { Resource } from "./resources.ts";
import { type Field, findField, plainName, textIn } from "./schema.ts";
import { uniqueExpression } from "./unique-value.ts";

/** A journey for the routes under one prefix, with its entries of `explore.reads`. */
export type RouteJourney = PlannedJourney & {
  readonly endpoints: readonly Endpoint[];
  readonly reads: readonly Request[];
};

/** An action may block the later ones, and each adds many pairs. */
export const actionsMax = 5;

/** Such as `POST /carts/{id}/checkout`, and `POST /carts/checkout` with a `cart_id`. Those that add an item come first. */
export function actionsOf({ read, noun }: Resource, writes: readonly Endpoint[]): Endpoint[] {
  const isOwn = (one: Endpoint) =>
    one.shape.includes("{")
      ? one.shape.replace(/(\/[\w:-]+)+$|:\w+$/, "") === read.shape && one.shape !== read.shape
      : plainName(nounOf({ shape: prefixOf(one) })) === plainName(noun) && keyOf(one, noun);
  return itemsFirst(writes.filter(isOwn));
}

/** Many descriptions mark no field as required, although an empty body fails. A default or a null shows that a field is really optional. */
export function isVague({ sent }: Endpoint): boolean {
  const isStated = ({ isRequired, schema }: Field) =>
    isRequired || schema["default"] !== undefined || schema["nullable"] || schema["anyOf"];
  return sent.length > 0 && !sent.some(isStated);
}

/** The request of an action. `id` goes into the field or the query parameter that names the object. */
export function actionRequest(
  endpoint: Endpoint,
  { noun, id }: { readonly noun: string; readonly id: string | undefined },
  values: RequestValues,
): Request {
  const key = id && !endpoint.shape.includes("{") ? keyOf(endpoint, noun) : undefined;
  if (!key || !id) return buildRequest(endpoint, values);
  const field = findField(endpoint.sent, [key]);
  if (field)
    return buildRequest(endpoint, { ...values, fields: new Map(values.fields).set(field, id) });
  const parameters = endpoint.parameters.filter(({ name }) => name !== key);
  const query = [`${urlText(key)}=${embed(id)}`, ...(values.query ?? [])];
  return buildRequest({ ...endpoint, parameters }, { ...values, query });
}

type RouteOptions = RequestValues & {
  readonly endpoints: readonly Endpoint[];
  readonly names: Set<string>;
  readonly hasUsers: boolean;
};

/** Routes such as `POST /team/invite`. The team is the one that `POST /team/new` returns, or else the user's own. */
export function routeJourneys(writes: readonly Endpoint[], options: RouteOptions): RouteJourney[] {
  const posts = writes.filter(({ method, shape }) => method === "POST" && !shape.includes("{"));
  return [...new Set(posts.map(prefixOf))].flatMap((prefix) => {
    const noun = nounOf({ shape: prefix });
    const isInside = (one: Endpoint) => one.shape === prefix || prefixOf(one) === prefix;
    const create = posts.find(({ shape }) => shape.replace(creationVerb, "") === prefix);
    const others = posts.filter((one) => one !== create && isInside(one));
    const keyed = create ? others.filter((one) => keyOf(one, noun)) : [];
    // A plural names what all clients share, as in `POST /posts/purge`.
    const isOfUser =
      options.hasUsers &&
      prefix.endsWith(`/${noun}`) &&
      !/^(api|v\d+|admin|auth|user|me|self|account)$/.test(noun) &&
      !globalState.test(noun);
    const mine = isOfUser ? others.filter((one) => !keyOf(one, noun)) : [];
    const actions = itemsFirst(keyed[0] ? keyed : mine).slice(0, actionsMax);
    const reads = options.endpoints
      .filter((one) => one.method === "GET" && !one.shape.includes("{") && isInside(one))
      .filter((one) => Boolean(keyOf(one, noun)) === keyed.length > 0)
      .slice(0, actionsMax);
    if (!actions[0] || !reads[0]) return [];
    const first = freeName(identifier("new", noun), options.names);
    const object = { noun, id: keyed[0] && first };
    const steps = actions.map((one) =>
      routeStep(one, freeName(actionName(one, noun), options.names), object, options),
    );
    if (create) {
      const key = keyOf(actions[0], noun);
      const path = key && (findField(create.returned, [key, "id"])?.path ?? [key]);
      const step = routeStep(create, first, { noun, id: undefined }, options);
      steps.unshift({
        ...step,
        value: path ? embed(`${member("body", path)} ?? body.id`) : undefined,
      });
    }
    return {
      name: identifier("explore", noun),
      steps,
      endpoints: [...(create ? [create] : []), ...actions, ...reads],
      reads: reads.map((one) => actionRequest(one, object, options)),
    };
  });
}

/** `cartCheckout` for `POST /carts/{id}/checkout`. */
export function actionName({ shape }: Endpoint, noun: string): string {
  return identifier(
    noun,
    shape.includes("{") ? `${shape.split("}").at(-1)}` : `${shape.split("/").at(-1)}`,
  );
}

function routeStep(
  endpoint: Endpoint,
  name: string,
  object: Parameters<typeof actionRequest>[1],
  values: RequestValues,
): Step {
  const [args, fields] = [{} as Record<string, string>, new Map<Field, string>()];
  for (const field of endpoint.sent.filter((one) => one.isRequired)) {
    const argument = identifier(field.name);
    const isUnique =
      oftenUnique.test(plainName(field.name)) && field.name !== keyOf(endpoint, object.noun);
    const expression = isUnique && uniqueExpression(field, `value.${argument}`);
    if (!expression) continue;
    fields.set(field, expression);
    args[argument] = "unique";
  }
  const request = actionRequest(endpoint, object, { ...values, fields });
  return withRequestKey({
    name,
    args: fields.size > 0 ? args : undefined,
    ...request,
    eventually: false,
  });
}

/** The name of the field or the query parameter that identifies the object. */
function keyOf({ sent, parameters }: Endpoint, noun: string): string | undefined {
  const inQuery = parameters.filter((one) => one["in"] === "query");
  const names = [...sent, ...inQuery].map(({ name }) => textIn(name));
  return (
    names.find((name) => referredNoun(name) === plainName(noun)) ??
    names.find((name) => name === "id")
  );
}

function prefixOf({ shape }: Endpoint): string {
  return shape.replace(/\/[^/]*$/, "");
}

function itemsFirst(actions: readonly Endpoint[]): Endpoint[] {
  const adds = ({ shape }: Endpoint) => Number(/s$|\/add[^/]*$/.test(shape));
  return actions.toSorted((a, b) => adds(b) - adds(a));
}
