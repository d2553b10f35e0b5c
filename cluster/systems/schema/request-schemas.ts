import {
  boolean,
  duration,
  integer,
  key,
  listOf,
  mapping,
  matching,
  nonEmptyListOf,
  oneOf,
  orFalse,
  text,
  when,
} from "../../../workloads/src/yaml/schema.ts";
import { labelsSchema } from "../kubernetes/kubernetes-keys.ts";
import { runKey } from "./command-schemas.ts";
import { customKeys } from "./custom-keys.ts";

export const texts = {
  title: "a mapping of strings",
  type: "object",
  additionalProperties: { type: ["string", "number", "boolean"], title: "a string" },
} as const;
export const patterns = listOf("a list of patterns", text);
const request = matching("a method and a path such as GET /keys/${key}", "^[A-Z]+ /");
const body = { title: "a string, sent unchanged, or another value, sent as JSON" } as const;

const http = {
  http: key(request, "The HTTP method and path, such as `GET /health`."),
  headers: key(texts, "The request headers. A header whose expression returns null is omitted."),
  body: key(
    body,
    "The request body. A string is sent unchanged, and any other value is sent as JSON.",
  ),
  form: key(
    {
      title: 'a mapping of fields, or an expression such as "${value}"',
      type: ["object", "string"],
    },
    "The fields of a URL-encoded form, instead of `body`. A list repeats its field, and null omits it. A string is sent unchanged.",
  ),
} as const;
const asked = {
  ...http,
  tcp: key(
    text,
    "A line to send over TCP, instead of `http`. The response is one line, which expressions see as `body`.",
  ),
} as const;

const statements = {
  sql: key(text, "One SQL statement, instead of `http`. Each expression is bound as a parameter."),
  redis: key(
    {
      title: "a command such as GET ${key}, or a list of its words",
      anyOf: [text, { type: "array", minItems: 1, items: { type: ["string", "number"] } }],
    },
    "One command in Redis's protocol, instead of `http`. An expression that returns a list gives several arguments.",
  ),
} as const;

const condition = matching(
  'one expression such as "${status === 200}"',
  "^\\$\\{[\\s\\S]*\\}\\s*$",
);
export const find = mapping("a mapping with http, or with in and run", {
  ...http,
  http: key(request, "A request for a list or a search. It can use `page`, `offset` or `cursor`."),
  in: key(
    text,
    "Instead of a request: the service in which `run` prints one line for each object.",
  ),
  run: runKey,
  items: key(
    condition,
    "An expression for the list of items. Default: the body, or the lines of the output.",
  ),
  next: key(
    condition,
    "An expression for the `cursor` of the next page, or null after the last one. Default: the list ends at a page without new items, or at status 400, 404, 416 or 422.",
  ),
  where: key(
    condition,
    "An expression that is true if `item` belongs to the write. Default: the item contains the write's `unique` argument, in the same field as the items of acknowledged writes do.",
  ),
  result: key(
    text,
    "An expression that gets the write's missing `result`, such as the object's id, from its `item`. Default: `item.id`, or the first column.",
  ),
});
export const eventually = mapping(
  "a mapping with a request and expect, or false",
  {
    ...asked,
    as: key(
      text,
      "With `users`: who sends this request. This is a name such as `guest`, or `user` for the user who runs the journey. Default: the user who sent the step.",
    ),
    operation: key(
      text,
      "For a client program, instead of a request: the read-only operation that looks up the object.",
    ),
    key: key(text, "The key that `operation` gets, such as `${key}`. Default: none."),
    value: key(
      { title: "any value" },
      "The arguments that `operation` gets, with templates at any depth. Default: none.",
    ),
    expect: key(condition, "An expression that is true once the write has had its whole effect."),
    absent: key(
      condition,
      "An expression that is true if the object does not exist. Default: status 404, or a null `body` from a client program.",
    ),
    part: key(
      text,
      "The item or field that the write changes, such as `${value.item}`. Whitewater then checks the last write to each part, instead of only the last write to the object. Default: the whole object.",
    ),
    find: key(
      find,
      "If the `eventually` request needs an id from the write's `result`: a list or search in which Whitewater finds the object by the write's `unique` argument. With it, Whitewater can check writes that got no response, and detect duplicates.",
    ),
    inferred: key(
      boolean,
      "For an application: whether this `eventually` is only a guess. Whitewater checks a guess only if it was true in the warm-up before the faults. Otherwise the summary lists it as dropped.",
      false,
    ),
    mayBeUnchecked: key(
      boolean,
      "Whether a run may pass although it can check none of the writes with an unknown outcome, such as timed-out creations without `find`.",
      false,
    ),
    ignoredAfter: key(
      listOf("a list of operations", text),
      "The operations, such as a deletion, after which the system may acknowledge this write and ignore it.",
    ),
    scope: key(
      oneOf(["shared", "user", "session"]),
      "With `users`: whether the request names one object for everyone, one for each account, or one that ends with the session. Default: `shared` if the request uses `key`, and otherwise `user`.",
    ),
  },
  "expect",
);

const requestKeys = {
  ...asked,
  ...statements,
  rejected: key(
    text,
    "An expression that returns one of the model's rejections, such as `ErrVersion`, or null. A custom operation can use any short name. A rejected operation had no effect.",
  ),
  ok: key(
    text,
    "An expression that is true if the operation succeeded. Required with `tcp`. Default: any status from 200 to 299, or any reply but an error.",
  ),
  value: key(
    text,
    "An expression that extracts the result from the response, such as the value of a read. If a successful operation has no result, the history records its arguments instead.",
  ),
  shard: key(text, "An expression for the shard that served a successful operation."),
  impossible: key(
    condition,
    "An expression that is true if no correct system can give this response. That is a finding.",
  ),
} as const;

export const part = mapping("a request: a mapping with http, tcp, sql or redis", {
  ...requestKeys,
  name: key(
    text,
    "The variable in which later requests get this one's `value`, or else its `body`.",
  ),
  if: key(condition, "An expression that is true if the request is to be sent. Default: always."),
  readOnly: key(
    boolean,
    "Whether the request writes nothing. Default: `true` for GET, HEAD, a plain SELECT and a read of Redis.",
  ),
});
const parts = nonEmptyListOf("a list of requests", part);
const levels = ["serializable", "repeatable-read", "read-committed", "read-uncommitted"];

const operationKeys = {
  ...requestKeys,
  requests: key(parts, "Several requests, which go to one node in this order, instead of one."),
  steps: key(
    {
      title: "a mapping from kinds of steps, such as r and append, to requests",
      type: "object",
      minProperties: 1,
      additionalProperties: when({ type: "array" }, parts, part),
    },
    "For `txn`: the request, or the list of requests, for each kind of step. They see the step's `key` and `value`.",
  ),
  transaction: key(
    { title: `true, false, ${levels.join(", ")}`, enum: [true, false, ...levels] },
    "For `sql` and `redis`: whether the requests form a transaction, or its isolation level. `true` uses the server's default level, or `MULTI` and `EXEC` in Redis. A single Redis command is sent without `MULTI`. With `false`, each statement commits by itself. Default: `true` with `steps`.",
  ),
  ...customKeys,
  effects: key(
    texts,
    "The requests that this operation must cause at the `standIns`. For each route, give the `value` that the route must record at least once after an acknowledged operation, or null if this operation needs none.",
  ),
  eventually: key(
    orFalse(eventually),
    "For a custom write: the request that looks up its object, and the state that the object must reach. The request cannot use `sql` or `redis`. Write `false` if the write changes nothing that any `eventually` request reads.",
  ),
} as const;

export const operation = when({ type: "array" }, parts, {
  ...mapping("a mapping with a request or with arguments", operationKeys),
  type: ["object", "null"],
});

export const step = mapping(
  "a step: a mapping with name and the keys of a custom operation",
  {
    name: key(
      text,
      "The name of the step's operation. Later steps see its result under this name.",
    ),
    as: key(
      text,
      "With `users`: a name for another user who sends this step, such as `guest`. Templates can then use `guest.name`.",
    ),
    in: key(text, "Instead of a request: the service in which `run` prepares an object."),
    run: key(
      runKey,
      "A script for `sh`, or a list that runs without a shell. It gets the argument `title` in `$ARG_TITLE`. Its output is the result.",
    ),
    env: key(
      {
        ...texts,
        propertyNames: { title: "a variable name such as SHOW_ID", pattern: "^[A-Za-z_]\\w*$" },
      },
      "With `run`: more environment variables, as templates. An object or a list arrives as JSON.",
    ),
    ...operationKeys,
  },
  "name",
);

export const journeys = {
  title: "a mapping from names to lists of steps",
  type: "object",
  minProperties: 1,
  additionalProperties: nonEmptyListOf("a list of steps", step),
} as const;

export const read = mapping(
  "a request such as GET /orders, or a mapping with http, or with in and run",
  {
    ...http,
    http: key(
      request,
      "A request that changes nothing. If it uses the variable `page` or `offset`, Whitewater reads all pages.",
    ),
    in: key(
      text,
      "Instead of a request: the service in which `run` prints one line for each object.",
    ),
    run: runKey,
    as: key(text, "With `users`: the named user who sends the request, such as `guest`."),
    required: key(
      boolean,
      "Whether the list that this request returns must be complete. An entry that is missing after a fault is a finding with `true`, is accepted with `false`, and is otherwise undecided.",
    ),
  },
);

export const explore = mapping("a mapping with reads or ignore", {
  reads: key(
    { title: "a list of reads", type: "array", items: when({ type: "string" }, request, read) },
    "More requests with which `explore` observes the application's state, in addition to the `eventually` requests and the read-only operations. A request can use an operation's result by that operation's name, as in `GET /orders/${order}`.",
  ),
  starts: key(
    listOf("a list of services", text),
    "The services and jobs whose first start `explore` interrupts, such as a migration. It kills each after every write in turn, and the service must then be able to start again.",
  ),
  ignore: key(
    listOf("a list of fields", text),
    "The response fields that `explore` does not compare, such as `version` or `owner.lastLogin`.",
  ),
  accept: key(
    listOf("a list of fields", text),
    "Differences that are intended after a fault. `state=failed` lets the field `state` become `failed`, and `attempts` lets that field have any value.",
  ),
});

export const loginRequest = mapping(
  "a request: a mapping with http",
  {
    ...http,
    ok: key(
      condition,
      "An expression that is true if the request succeeded. Default: the last response after redirects has a status from 200 to 299, and does not show the submitted form again.",
    ),
    value: key(text, "An expression that extracts a secret from the response, such as a token."),
    name: key(text, "The variable that holds `value` in later requests, `headers` and operations."),
    values: key(texts, "Further variables from the same response, by name."),
  },
  "http",
);
const loginRequests = {
  title: "a request, or a list of requests",
  ...when({ type: "array" }, { type: "array", minItems: 1, items: loginRequest }, loginRequest),
} as const;

export const users = mapping("a mapping with keys such as signUp and login", {
  accounts: key(
    nonEmptyListOf("a list of accounts", texts),
    "Existing accounts, which the clients take in turn. Default: each client gets a generated `name`, `email` and `password`.",
  ),
  signUp: key(loginRequests, "The requests that create an account."),
  login: key(loginRequests, "The requests that log a client in."),
  loginPage: key(
    matching("a path such as /login", "^/"),
    "The path to which the system redirects a client without a session. Default: the pages of `login`, and paths that end in a word such as `login` or `sign-in`.",
  ),
  loggedOut: key(
    condition,
    "An expression that is true if a request had no effect because its session is lost. Default: status 401.",
  ),
});

export const leader = mapping(
  "a request that identifies the leader: a mapping with http, tcp, sql or redis, and isLeader or shards",
  {
    ...asked,
    ...statements,
    isLeader: key(text, "An expression that is true if the responding node is the leader."),
    term: key(
      text,
      "An expression for the leader's term or epoch: a number that increases with each new leader.",
    ),
    shards: key(
      text,
      "An expression for the node's shards, instead of `isLeader` and `term`. A node can belong to up to 1,000 shards.",
    ),
    label: key(
      labelsSchema,
      "With `kubernetes`: the labels of the leader's pod, instead of a request.",
    ),
  },
);

export const auth = mapping(
  "a request for a token: a mapping with http and token",
  {
    ...http,
    token: key(text, "An expression that extracts the token from the response."),
  },
  "http",
  "token",
);

export const readyTimeoutDefault = "10s";

const probe = mapping("a mapping with command, http, sql, redis or log", {
  command: key(text, "A command for `sh` in each node, which must exit with code 0. Needs Docker."),
  log: key(text, "A regular expression for a line of output since the node's latest start."),
  ...http,
  ...statements,
  port: key(
    integer(1, 65_535),
    "The port for `http`. Not available with `local`. The probe uses HTTPS if the file has `tls`. Default: the client port.",
  ),
  ok: key(
    text,
    "An expression that is true if the node is ready. Default: any status from 200 to 299.",
  ),
  timeout: key(duration, "The time limit for one command or request.", readyTimeoutDefault),
});

export const ready = orFalse(probe);
