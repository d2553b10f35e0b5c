// A write may change only the objects of its own journey. All clients share the others.
// These rules decide which writes `init system --learn` may send. An id is "own" if the journey creates its object.

import { type Endpoint, nounOf } from "../openapi/endpoints.ts";
import { flatten } from "../openapi/schema.ts";
import { creationVerb, globalState, harmfulWords, wordsOf } from "../words.ts";
import { itemEndpoint, prefixesOf, type Target } from "./bind-path.ts";
import { type Application, possiblePlaces } from "./find-reads.ts";
import { type Attempt, isOwn } from "./learned-write.ts";

/** A new item of these kinds changes what the account that it names may do. */
const sanction = /\b(ban|block|lock|mute|suspension|restriction|role|permission)s?\b/;

type Described = Pick<Application, "endpoints" | "resources">;

/** Whether the write adds an item to a collection, or to a path that ends with a new name. */
export function addsItem({ endpoints }: Described, { endpoint, ids }: Target): boolean {
  if (ids.length < prefixesOf(endpoint.shape).length) return true;
  return endpoint.method === "POST" && itemEndpoint(endpoints, endpoint) !== undefined;
}

/** For a path without parameters: whether some path could lead to an object that the body describes. */
export function mayCreate(described: Described, endpoint: Endpoint): boolean {
  const { method, body } = endpoint;
  if (globalState.test(nounOf(endpoint))) return false;
  const isCollection = itemEndpoint(described.endpoints, endpoint) !== undefined;
  // `POST /user/posts` and `POST /posts/import` create a post, but `POST /posts/purge` does not.
  const isNamed = possiblePlaces(described, endpoint).some(
    ([shape]) => nounOf({ shape }) === nounOf(endpoint) || creationVerb.test(endpoint.shape),
  );
  if (method === "POST") return isCollection || (!!body && isNamed);
  return method === "PUT" && isCollection && flatten(body?.schema).type === "object";
}

/** Whether a write that names no object may do more than create one, as an import does. */
export function mayOverwrite(described: Described, endpoint: Endpoint): boolean {
  if (endpoint.shape.includes("{")) return false;
  const noun = nounOf(endpoint);
  const isItem = possiblePlaces(described, endpoint).some(([shape]) => nounOf({ shape }) === noun);
  return endpoint.method !== "POST" || !isItem || /import|restore/i.test(noun);
}

/** Whether the attempt seems to leave all shared data as it is. Otherwise it is not sent. */
export function sparesShared(application: Application, target: Target, attempt: Attempt): boolean {
  const { endpoint, ids, owner } = target;
  const { method, shape } = endpoint;
  const namesSharedUser = attempt.needs.some((one) => one.noun === "user" && !isOwn(one.variable));
  if (namesSharedUser && sanction.test(wordsOf(shape))) return false;
  if (globalState.test(nounOf(endpoint)) && !ids.some(isOwn)) return false;
  if (addsItem(application, target)) return true;
  if (ids.length === 0) {
    // A `PATCH` of a collection changes all items, unless its body names or lists some. A JSON Patch lists changes instead.
    const listsItems = /^(?!.*\bop\b).*\[\{/.test(JSON.stringify(attempt.request));
    const hasOwnItems = (listsItems ? application.learned : attempt.needs).some(({ places }) =>
      places.has(`${shape}/{}`),
    );
    // `PATCH /settings` may name an object too, and every client sees that at `GET /settings`.
    const isReadable = application.endpoints.some(
      (one) => one.method === "GET" && one.shape === shape,
    );
    const actsOnOwn = method === "POST" && !isReadable && attempt.needs.length > 0;
    return mayCreate(application, endpoint) || actsOnOwn || (method === "PATCH" && hasOwnItems);
  }
  // `PUT /projects/{existing}/members/{own}` adds a member, but `owner/{own}` would replace the owner.
  if (isOwn(ids.at(-1)))
    return ids.every(isOwn) || isOwn(owner?.variable) || shape.endsWith("s/{}");
  // As for `PUT /teams/{own}/members/{existing}`, and for the deletion that undoes it.
  const isLink = /POST|PUT/.test(method) || owner?.places.has(shape) === true;
  return isLink && isOwn(owner?.variable);
}

/** Whether a write about users or credentials concerns only an account that its journey creates. */
export function sparesAccounts(described: Described, target: Target): boolean {
  const { endpoint, ids } = target;
  const isAccount = (shape: string) => /^(user|account)$/i.test(nounOf({ shape }));
  if (!ids.every(isOwn)) return false;
  if (prefixesOf(endpoint.shape).slice(0, ids.length).some(isAccount)) return true;
  if (!isAccount(endpoint.shape) || harmfulWords.test(wordsOf(endpoint.shape))) return false;
  return ids.length > 0 || addsItem(described, target);
}
